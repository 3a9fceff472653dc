//! Opens zip files, including Office documents, without inflating more than a limit.

use std::io::{Cursor, Read};

use zip::ZipArchive;

pub(super) const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
pub(super) const OLE_MAGIC: &[u8] = b"\xd0\xcf\x11\xe0";

/// Fails if the archive inflates to more than `bytes_max`, whatever sizes it declares.
pub(super) fn check_size(bytes: &[u8], bytes_max: u64) -> Result<(), String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|error| error.to_string())?;
    let mut total = 0;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(|error| error.to_string())?;
        let declared = entry.size();
        if declared <= bytes_max - total {
            let mut entry = entry.take(bytes_max - total + 1);
            total += std::io::copy(&mut entry, &mut std::io::sink())
                .map_err(|error| error.to_string())?;
        } else {
            total = u64::MAX;
        }
        if total > bytes_max {
            return Err(format!("larger than {} MiB when unpacked", bytes_max >> 20));
        }
    }
    Ok(())
}

/// Returns the XML with the text and links of a Word or OpenDocument file.
pub(super) fn document_xml(bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|error| error.to_string())?;
    let mut xml = Vec::new();
    for name in [
        "word/document.xml",
        "word/_rels/document.xml.rels",
        "content.xml",
    ] {
        if let Ok(entry) = archive.by_name(name) {
            xml.extend(super::read_bounded(entry, bytes_max)?);
        }
    }
    Ok(xml)
}
