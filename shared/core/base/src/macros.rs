//! Macros that declare types: enums from tables, checked texts, and types with a schema of their own.

/// An enum whose variants have a stable code, which is also their serialized form: `Variant = "code"`. The doc comment of
/// a variant is its `meaning`.
///
/// If the name of the enum is followed by `=> TYPE`, each variant also has a value of that type: `Variant = "code" => value`.
/// An `unordered enum` has no `Ord`.
#[macro_export]
macro_rules! coded_enum {
    (
        $(#[$meta:meta])*
        pub enum $enum:ident => $type:ty {
            $($(#[doc = $doc:literal])+ $name:ident = $code:literal => $value:expr,)*
        }
    ) => {
        $crate::coded_enum! {
            $(#[$meta])*
            pub enum $enum { $($(#[doc = $doc])+ $name = $code,)* }
        }

        impl $enum {
            const fn value(self) -> $type {
                match self { $(Self::$name => $value,)* }
            }
        }
    };
    (
        $(#[$meta:meta])*
        pub enum $enum:ident { $($variants:tt)* }
    ) => {
        $crate::coded_enum! {
            $(#[$meta])*
            #[derive(PartialOrd, Ord)]
            pub unordered enum $enum { $($variants)* }
        }
    };
    (
        $(#[$meta:meta])*
        pub unordered enum $enum:ident { $($(#[doc = $doc:literal])+ $name:ident = $code:literal,)* }
    ) => {
        $(#[$meta])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, ::serde::Serialize, ::serde::Deserialize)]
        pub enum $enum {
            $($(#[doc = $doc])+ #[serde(rename = $code)] $name,)*
        }

        impl $enum {
            /// All variants.
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];

            /// The stable code.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$name => $code,)* }
            }

            /// The variant with this code.
            pub fn of_code(code: &str) -> Option<Self> {
                match code { $($code => Some(Self::$name),)* _ => None }
            }

            /// The meaning, in words for people.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),+),)* }
            }
        }

        impl ::std::fmt::Display for $enum {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                f.write_str(self.code())
            }
        }
    };
}

/// The type of a document's `schema` field. It has one value, so a document of another format or version is not read.
#[macro_export]
macro_rules! schema_tag {
    ($vis:vis $name:ident = $schema:literal) => {
        #[doc = concat!("The value of `schema`: `", $schema, "`.")]
        #[derive(Debug, Clone, Copy, PartialEq, Eq, ::serde::Serialize, ::serde::Deserialize)]
        $vis enum $name {
            /// The first version.
            #[serde(rename = $schema)]
            V1,
        }

        $crate::schema_type!(impl $name = stringify!($name), |_| $crate::schema::json_schema!({ "const": $schema }));
    };
}

/// Gives a type a schema that cannot be derived, under a name as the module `schema` explains it. With `struct`, it
/// declares a type that exists only for its schema.
#[macro_export]
macro_rules! schema_type {
    (impl $type:ty = $place:expr, $schema:expr) => {
        impl $crate::schema::JsonSchema for $type {
            fn inline_schema() -> bool {
                !$place.contains('.')
            }

            fn schema_name() -> ::std::borrow::Cow<'static, str> {
                $place.into()
            }

            fn json_schema(generator: &mut $crate::schema::SchemaGenerator) -> $crate::schema::Schema {
                let schema: fn(&mut $crate::schema::SchemaGenerator) -> $crate::schema::Schema = $schema;
                schema(generator)
            }
        }
    };
    ($(#[$meta:meta])* $vis:vis struct $name:ident = $place:expr, $schema:expr) => {
        $(#[$meta])*
        #[derive(Debug)]
        $vis struct $name;

        $crate::schema_type!(impl $name = $place, $schema);
    };
}

/// A text that is checked when it is read. `$read` returns its normal form, or `None` to refuse it. `if $check` keeps a
/// text as it is.
macro_rules! checked_text {
    ($(#[$meta:meta])* $name:ident, $kind:literal, $expected:literal, if $check:expr) => {
        checked_text!($(#[$meta])* $name, $kind, $expected, |text| {
            let check: fn(&str) -> bool = $check;
            check(text).then(|| text.to_owned())
        });
    };
    ($(#[$meta:meta])* $name:ident, $kind:literal, $expected:literal, $read:expr) => {
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, ::serde::Serialize, ::schemars::JsonSchema)]
        $(#[$meta])*
        pub struct $name(String);

        impl $name {
            /// The text, not escaped for any place where it is shown.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl ::std::fmt::Display for $name {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl ::std::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                write!(f, "{}", self.0.escape_debug())
            }
        }

        impl ::std::str::FromStr for $name {
            type Err = $crate::ids::InvalidText;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                let read: fn(&str) -> Option<String> = $read;
                read(text).map(Self).ok_or(Self::Err { kind: $kind, expected: $expected })
            }
        }

        impl<'de> ::serde::Deserialize<'de> for $name {
            fn deserialize<D: ::serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                <String as ::serde::Deserialize>::deserialize(deserializer)?.parse().map_err(::serde::de::Error::custom)
            }
        }
    };
}
