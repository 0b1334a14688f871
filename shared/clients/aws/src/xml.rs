//! Reads the answers of AWS's query protocol.

use aws_smithy_xml::decode::{Document, try_data};

/// Returns the text of each element with this name, or `None` if one has no plain text.
pub(crate) fn texts(xml: &str, name: &str) -> Option<Vec<String>> {
    let mut document = Document::new(xml);
    let mut texts = Vec::new();
    while let Some(element) = document.next_start_element() {
        if element.matches(name) {
            texts.push(try_data(&mut document).ok()?.trim().to_owned());
        }
    }
    Some(texts)
}

pub(crate) fn text(xml: &str, name: &str) -> Option<String> {
    texts(xml, name)?.into_iter().next()
}
