//! The borrowed `codes.rs` embeds the pages that explain errors; here there are none.

fn main() -> std::io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    let folder = std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR");
    std::fs::write(std::path::Path::new(&folder).join("pages.rs"), "&[]")
}
