//! Turns off the HTTP compression of Apicurio 3.3.3, which loses responses.
//!
//! Its Quarkus removes a header while another thread encodes the response. The encoder then fails silently, and the
//! client waits for ever. See <https://github.com/quarkusio/quarkus/issues/53645>.

use std::fs;
use std::io::{Cursor, Read, Write};
use std::path::Path;

use flate2::read::DeflateDecoder;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

/// The JVM option. It only has an effect after [`make_configurable`].
pub const TURN_OFF: &str = "-Dquarkus.http.enable-compression=false";

const JAR: &str = "quarkus/generated-bytecode.jar";
/// Holds the settings that were fixed when Apicurio was built. They override every option.
const FIXED_SETTINGS: &str = "io/quarkus/runtime/generated/BuildTimeRunTimeFixedConfigSourceBuilder.class";
const SETTING: &[u8] = b"quarkus.http.enable-compression";
/// A class file records the length of each string, so the new name has the same length.
const UNUSED_SETTING: &[u8] = b"quarkus.http.unused-compression";

/// Renames the fixed setting in an unpacked release.
pub fn make_configurable(release: &Path) {
    let path = release.join(JAR);
    let bytes = fs::read(&path).expect("the release has this jar");
    let mut original = ZipArchive::new(Cursor::new(bytes)).expect("a jar is a zip archive");
    let position = original.index_for_name(FIXED_SETTINGS).expect("the jar has the fixed settings");

    let mut class = Vec::new();
    // The zip crate is built without compression, as for the product.
    let entry = original.by_index_raw(position).expect("the entry exists");
    DeflateDecoder::new(entry).read_to_end(&mut class).expect("the entry is deflated");
    let start = class.windows(SETTING.len()).position(|name| name == SETTING).expect("the class fixes the setting");
    class[start..start + SETTING.len()].copy_from_slice(UNUSED_SETTING);

    let mut edited = ZipWriter::new(Cursor::new(Vec::new()));
    for other in (0..original.len()).filter(|other| *other != position) {
        edited.raw_copy_file(original.by_index_raw(other).expect("the entry exists")).expect("the entry is copied");
    }
    edited.start_file(FIXED_SETTINGS, SimpleFileOptions::default()).expect("the name is new");
    edited.write_all(&class).expect("memory is writable");
    fs::write(path, edited.finish().expect("memory is writable").into_inner()).expect("the cache folder is writable");
}
