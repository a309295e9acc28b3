//! The organisations, channels and people of one patient's history.

/// An organisation with a peer on the main channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Org {
    /// The patient's hospital. It is a member of both circles.
    HospitalA,
    HospitalB,
    InsurerX,
    InsurerY,
}

/// The main channel, or the circle of the patient's hospital and an insurer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Channel {
    Main,
    CircleX,
    CircleY,
}

/// A person. Each history has its own, so that histories can run at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Who {
    /// The patient, with her current key.
    Patient,
    /// Somebody who holds the key that her latest key recovery replaced.
    LostKey,
    /// Another patient of her hospital, who can become her guardian.
    Parent,
    /// The practitioner of her hospital who also writes claims in the circles.
    Doctor,
    /// Another practitioner of her hospital.
    Colleague,
    /// A practitioner of the other hospital.
    Specialist,
    ClerkX,
    ClerkY,
}

impl Org {
    pub(super) const ALL: [Self; 4] =
        [Self::HospitalA, Self::HospitalB, Self::InsurerX, Self::InsurerY];

    pub(super) fn name(self) -> String {
        format!("{self:?}")
    }

    pub(super) fn msp_id(self) -> String {
        format!("{self:?}MSP")
    }

    /// The name of its peer.
    pub(super) fn peer(self) -> String {
        self.name().to_lowercase()
    }

    /// The name of the user who registers and suspends its people.
    pub(super) fn registrar(self) -> String {
        format!("registrar-{}", self.peer())
    }
}

impl Channel {
    pub(super) const ALL: [Self; 3] = [Self::Main, Self::CircleX, Self::CircleY];
    pub(super) const CIRCLES: [Self; 2] = [Self::CircleX, Self::CircleY];

    /// The insurer's clerk in this circle.
    pub(super) fn clerk(self) -> Option<Who> {
        match self {
            Self::Main => None,
            Self::CircleX => Some(Who::ClerkX),
            Self::CircleY => Some(Who::ClerkY),
        }
    }

    /// Whether a person is registered on this channel.
    pub(super) fn has(self, who: Who) -> bool {
        self.clerk().is_none_or(|clerk| {
            [Who::Patient, Who::LostKey, Who::Parent, Who::Doctor, clerk].contains(&who)
        })
    }
}

impl Who {
    pub(super) const PRACTITIONERS: [Self; 3] = [Self::Doctor, Self::Colleague, Self::Specialist];
    /// Everybody with a registration of their own.
    pub(super) const REGISTERED: [Self; 7] = [
        Self::Patient,
        Self::Parent,
        Self::Doctor,
        Self::Colleague,
        Self::Specialist,
        Self::ClerkX,
        Self::ClerkY,
    ];

    pub(super) fn org(self) -> Org {
        match self {
            Self::Patient | Self::LostKey | Self::Parent | Self::Doctor | Self::Colleague => {
                Org::HospitalA
            }
            Self::Specialist => Org::HospitalB,
            Self::ClerkX => Org::InsurerX,
            Self::ClerkY => Org::InsurerY,
        }
    }

    /// The role in the person's certificate, and the purpose for which that role reads.
    pub(super) fn role_and_purpose(self) -> (&'static str, &'static str) {
        match self {
            Self::Patient | Self::LostKey | Self::Parent => ("patient", "PATRQT"),
            Self::Doctor | Self::Colleague | Self::Specialist => ("practitioner", "TREAT"),
            Self::ClerkX | Self::ClerkY => ("insurer", "HPAYMT"),
        }
    }
}
