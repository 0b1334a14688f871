//! Public keys as KMS returns them.

/// What precedes the point in the `SubjectPublicKeyInfo` of a P-256 key: two object identifiers and the head of a bit string.
pub const P256_PREFIX: [u8; 26] = [
    0x30, 0x59, 0x30, 0x13, 0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01, 0x06, 0x08, 0x2a, 0x86, 0x48, 0xce,
    0x3d, 0x03, 0x01, 0x07, 0x03, 0x42, 0x00,
];

/// The uncompressed point of a P-256 key in DER. `None` if it is another kind of key.
pub fn p256_point(der: &[u8]) -> Option<&[u8]> {
    der.strip_prefix(&P256_PREFIX).filter(|point| point.len() == 65 && point.first() == Some(&4))
}
