//! Renders the app's icons and its preview picture from SVG drawings and writes them to `static/`,
//! where trunk finds them. Run it with `cargo xtask icons` after a drawing has changed.
//!
//! The rendered files are committed, so that building the app does not need this program. A test
//! checks that they match the drawings.

mod indexed_png;
mod picture;

use std::fs;

use anstream::println;
use anyhow::{Context, Result};

use crate::picture::PICTURES;

fn main() -> Result<()> {
    for picture in PICTURES {
        let png = indexed_png::encode(&picture.render()?)?;
        let file = picture.path();
        let folder = file.parent().expect("a picture is in a folder");
        fs::create_dir_all(folder)?;
        fs::write(&file, &png).with_context(|| format!("can't write {}", file.display()))?;
        println!("{} ({} bytes)", picture.name(), png.len());
    }
    Ok(())
}
