//! Decimal numbers, formatted as OpenTofu and Terraform print them.

/// The longest supported number. The engines start rounding at about 150 digits.
const MAX_DIGITS: usize = 60;

/// A number in canonical form, without an exponent or redundant zeros: `01.50e1` is `15`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Decimal(String);

impl Decimal {
    /// Parses a decimal number. Returns `None` for invalid input, a very long number, or negative zero.
    pub fn parse(text: &str) -> Option<Self> {
        let sign = if text.starts_with('-') { "-" } else { "" };
        let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
        let (decimal, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
        let (integer, fraction) = decimal.split_once('.').unwrap_or((decimal, ""));
        let digits = format!("{integer}{fraction}");
        if digits.is_empty() || digits.len() > MAX_DIGITS || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }

        // The zeros on both sides leave room to move the point.
        let zeros = "0".repeat(MAX_DIGITS);
        let padded = format!("{zeros}{digits}{zeros}");
        let point = (MAX_DIGITS + integer.len()).checked_add_signed(exponent.parse().ok()?)?;
        let (integer, fraction) = padded.split_at_checked(point)?;

        match (integer.trim_start_matches('0'), fraction.trim_end_matches('0')) {
            ("", "") if sign == "-" => None,
            ("", "") => Some(Self::from(0)),
            ("", fraction) => Some(Self(format!("{sign}0.{fraction}"))),
            (integer, "") => Some(Self(format!("{sign}{integer}"))),
            (integer, fraction) => Some(Self(format!("{sign}{integer}.{fraction}"))),
        }
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub fn is_integer(&self) -> bool {
        !self.0.contains('.')
    }
}

impl From<usize> for Decimal {
    fn from(number: usize) -> Self {
        Self(number.to_string())
    }
}
