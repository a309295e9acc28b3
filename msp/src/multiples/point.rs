//! Points of P-256: sums with points that are known in plain coordinates, in a time that depends on them.

use super::residue::{Field, Residue, Words};

pub(super) type Coordinate = Residue<Field>;

/// A point other than the neutral one.
#[derive(Debug, Clone, Copy)]
pub(super) struct Affine {
    pub(super) x: Coordinate,
    pub(super) y: Coordinate,
}

/// The same as `(x / z², y / z³)`, which spares divisions.
#[derive(Debug, Clone, Copy)]
pub(super) struct Jacobian {
    pub(super) x: Coordinate,
    pub(super) y: Coordinate,
    pub(super) z: Coordinate,
}

impl From<Affine> for Jacobian {
    fn from(point: Affine) -> Self {
        Jacobian { x: point.x, y: point.y, z: Residue::ONE }
    }
}

// === impl Affine ===

impl Affine {
    pub(super) fn negated(self) -> Self {
        Affine { x: self.x, y: Residue::ZERO.minus(&self.y) }
    }

    /// The sum, for who has the inverse of `other.x - self.x`.
    pub(super) fn plus(&self, other: &Self, inverse: &Coordinate) -> Self {
        let slope = other.y.minus(&self.y).times(inverse);
        let x = slope.square().minus(&self.x).minus(&other.x);
        Affine { x, y: slope.times(&self.x.minus(&x)).minus(&self.y) }
    }
}

// === impl Jacobian ===

impl Jacobian {
    /// The sum; its `z` is zero if the two are equal or opposite, for which these formulas do not hold. It stays so in all
    /// further sums.
    pub(super) fn plus(&self, other: &Affine) -> Jacobian {
        let Jacobian { x, y, z } = self;
        let zz = z.square();
        let h = other.x.times(&zz).minus(x);
        let r = other.y.times(&zz.times(z)).minus(y);
        let hh = h.square();
        let (hhh, v) = (hh.times(&h), hh.times(x));
        let new_x = r.square().minus(&hhh).minus(&v.twice());
        let new_y = r.times(&v.minus(&new_x)).minus(&y.times(&hhh));
        Jacobian { x: new_x, y: new_y, z: z.times(&h) }
    }

    /// The point twice; there is none of order two.
    pub(super) fn twice(&self) -> Jacobian {
        let Jacobian { x, y, z } = self;
        let (yy, zz) = (y.square(), z.square());
        // The slope 3x² - 3z⁴, as the curve's a is -3.
        let slope = x.minus(&zz).times(&x.plus(&zz));
        let slope = slope.twice().plus(&slope);
        let v = x.times(&yy).twice().twice();
        let new_x = slope.square().minus(&v.twice());
        let new_y = slope.times(&v.minus(&new_x)).minus(&yy.square().twice().twice().twice());
        Jacobian { x: new_x, y: new_y, z: y.times(z).twice() }
    }

    /// Whether it is a point, and this its first plain coordinate.
    pub(super) fn has_x(&self, x: &Words) -> bool {
        self.z != Residue::ZERO && self.x == Residue::new(x).times(&self.z.square())
    }

    /// Plain coordinates of many points with a single division; none if a `z` is zero.
    pub(super) fn to_affine(points: &[Jacobian]) -> Option<Vec<Affine>> {
        let inverses = Residue::inverses(&Vec::from_iter(points.iter().map(|point| point.z)))?;
        let plain = |(point, of_z): (&Jacobian, Coordinate)| {
            let square = of_z.square();
            Affine { x: point.x.times(&square), y: point.y.times(&square.times(&of_z)) }
        };
        Some(points.iter().zip(inverses).map(plain).collect())
    }
}
