//! Compares the lifecycle rules of an ECR repository: whether any image expires sooner.

use plangate_findings::{Text, text};
use plangate_plan::value::Value;

use crate::access::StepBudget;
use crate::description::{OBJECT, codes};
use crate::harm::loss::Loss;
use crate::harm::quantity::{amount, number};

/// The images that a rule selects.
#[derive(Clone, PartialEq)]
enum Images {
    Any,
    Untagged,
    /// Those with a tag for each of these patterns.
    Tagged(Vec<String>),
}

struct Rule<'v> {
    priority: f64,
    images: Images,
    /// `imageCountMoreThan`, or an age such as `sinceImagePushed`.
    measure: &'v str,
    limit: f64,
}

/// What expires sooner, in words. A first rule for untagged images is ordinary cleaning.
pub(super) fn shortened(before: &Value<'_>, after: &Value<'_>, budget: &StepBudget) -> Option<Loss> {
    let old = before.text().and_then(Value::of_document).unwrap_or(Value::Null);
    let new = Value::of_document(after.text()?)?;
    let (old, new) = (rules(&old), rules(&new));
    let named = old.iter().chain(&new).map(|rule| rule.images.clone()).filter(|images| *images != Images::Any);
    for images in named.chain([Images::Tagged(Vec::new()), Images::Untagged]) {
        if !budget.spend_many(old.len() + new.len()) {
            return Some(Loss::new("the rules are too many to compare"));
        }
        let Some(is) = deciding(&new, &images) else { continue };
        let was = deciding(&old, &images);
        let is_sooner = was.map_or(images != Images::Untagged, |was| was.measure != is.measure || is.limit < was.limit);
        if is_sooner {
            let text = text!(
                "{old} → {new} for {images}",
                old = was.map_or("unlimited".to_owned(), Rule::kept),
                new = is.kept(),
                images = images.in_words()
            );
            return Some(Loss { own_sentence: was.is_none().then(|| is.first_limit(&images)), ..Loss::new(text) });
        }
    }
    None
}

/// An image that one rule selects cannot expire by a later one.
fn deciding<'r, 'v>(rules: &'r [Rule<'v>], images: &Images) -> Option<&'r Rule<'v>> {
    rules.iter().find(|rule| rule.images.include(images))
}

/// The rules that delete, by priority.
fn rules<'v>(policy: &'v Value<'v>) -> Vec<Rule<'v>> {
    let mut all = Vec::new();
    for rule in policy.get("rules").elements() {
        if rule.get("action").get("type").text() == Some("transition") {
            continue;
        }
        let selection = rule.get("selection");
        let prefixes = selection.get("tagPrefixList").texts().map(|prefix| format!("{prefix}*"));
        let patterns = selection.get("tagPatternList").texts().map(str::to_owned);
        let images = match selection.get("tagStatus").text() {
            Some("untagged") => Images::Untagged,
            Some("tagged") => Images::Tagged(prefixes.chain(patterns).filter(|pattern| pattern != "*").collect()),
            _ => Images::Any,
        };
        all.push(Rule {
            priority: number(rule.get("rulePriority")).unwrap_or_default(),
            images,
            measure: selection.get("countType").text().unwrap_or_default(),
            limit: number(selection.get("countNumber")).unwrap_or_default(),
        });
    }
    all.sort_by(|one, other| one.priority.total_cmp(&other.priority));
    all
}

impl Rule<'_> {
    fn first_limit(&self, images: &Images) -> Text {
        let (kept, images) = (self.kept(), images.in_words());
        if self.measure.starts_with("since") {
            text!("{OBJECT} will|will delete {images} after {kept}", OBJECT, images, kept)
        } else if kept == "1" {
            text!("{OBJECT} will|will keep only the newest of its|their {images}", OBJECT, images)
        } else {
            text!("{OBJECT} will|will keep only the newest {kept} {images}", OBJECT, kept, images)
        }
    }

    fn kept(&self) -> String {
        amount(self.limit, if self.measure.starts_with("since") { "days" } else { "" })
    }
}

impl Images {
    fn include(&self, part: &Self) -> bool {
        let covers = |wide: &String, narrow: &String| {
            wide == narrow || wide.strip_suffix('*').is_some_and(|prefix| narrow.starts_with(prefix))
        };
        match (self, part) {
            (Self::Any, _) | (Self::Untagged, Self::Untagged) => true,
            (Self::Tagged(wide), Self::Tagged(narrow)) => {
                wide.iter().all(|wide| narrow.iter().any(|narrow| covers(wide, narrow)))
            }
            _ => false,
        }
    }

    fn in_words(&self) -> Text {
        match self {
            Self::Untagged => "untagged images".into(),
            Self::Tagged(patterns) if !patterns.is_empty() => {
                text!("images tagged {patterns}", patterns = codes(patterns))
            }
            _ => "tagged images".into(),
        }
    }
}
