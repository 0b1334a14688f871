//! Amazon Resource Names: `arn:PARTITION:SERVICE:REGION:ACCOUNT:RESOURCE`.
//!
//! [`Arn::parse`] takes only a whole ARN. The functions take one field by its position and check nothing else, because
//! they also read patterns such as `arn:aws:s3:*`, and predicted texts of which only a part is known.

/// The fields of an ARN. Each can be empty.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Arn<'t> {
    pub partition: &'t str,
    pub service: &'t str,
    pub region: &'t str,
    pub account: &'t str,
    /// All that follows the account, with its colons.
    pub resource: &'t str,
}

impl<'t> Arn<'t> {
    /// Returns `None` unless the text begins with `arn:` and has all fields.
    pub fn parse(text: &'t str) -> Option<Self> {
        let mut fields = fields(text);
        if fields.next()? != "arn" {
            return None;
        }
        Some(Self {
            partition: fields.next()?,
            service: fields.next()?,
            region: fields.next()?,
            account: fields.next()?,
            resource: fields.next()?,
        })
    }
}

pub fn partition(text: &str) -> Option<&str> {
    fields(text).nth(1)
}

pub fn service(text: &str) -> Option<&str> {
    fields(text).nth(2)
}

/// Returns `None` for a global resource, whose field is empty.
pub fn region(text: &str) -> Option<&str> {
    fields(text).nth(3).filter(|region| !region.is_empty())
}

/// Not always an account's ID: it is empty for a bucket, and `aws` for what AWS manages.
pub fn account(text: &str) -> Option<&str> {
    fields(text).nth(4)
}

fn fields(text: &str) -> impl Iterator<Item = &str> {
    text.splitn(6, ':')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_resource_keeps_its_colons() {
        let text = "arn:aws-cn:logs:cn-north-1:111122223333:log-group:app:*";
        let expected = Arn {
            partition: "aws-cn",
            service: "logs",
            region: "cn-north-1",
            account: "111122223333",
            resource: "log-group:app:*",
        };
        assert_eq!(Arn::parse(text), Some(expected));
        assert_eq!(
            [partition, service, region, account].map(|field| field(text)),
            ["aws-cn", "logs", "cn-north-1", "111122223333"].map(Some)
        );
        assert_eq!((region("arn:aws:s3:::logs"), account("arn:aws:s3:::logs")), (None, Some("")));
    }

    #[test]
    fn a_pattern_is_no_arn_but_has_fields() {
        assert_eq!(["", "arn:aws:s3:*", "arn:aws:iam::1", "*:aws:iam::1:root"].map(Arn::parse), [None; 4]);
        assert_eq!((service("arn:aws:s3:*"), account("arn:aws:s3:*")), (Some("s3"), None));
        assert_eq!(account("*:aws:iam::1:root"), Some("1"));
    }
}
