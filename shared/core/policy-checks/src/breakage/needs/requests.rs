//! Judges what a role or a service must be allowed to call.

use std::rc::Rc;

use plangate_base::arn;
use plangate_catalog::need::Need;
use plangate_findings::Parties;
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::visible;
use plangate_plan::document::{HOLE_BRACKETS, OWN_ACCOUNT};
use plangate_plan::value::Value;

use super::policies::Grants;
use super::{Demand, Focus, Judge};
use crate::access::{Caller, Request, Ruling};
use crate::breakage::clauses::Scope;
use crate::workspace::{Named, Object, ROLE, fill};

/// The object of a need.
struct Target<'w, 'm, 'd> {
    /// `None` if it is outside the workspace, or if the need has no object.
    object: Option<&'w Object<'m, 'd>>,
    /// The ARNs by which a policy can name it.
    arns: Vec<String>,
}

impl<'w, 'm, 'd> Judge<'w, 'm, 'd> {
    /// `value` is one of the need's `to`, at `position`.
    pub(super) fn requests(
        &self,
        scope: Scope<'_, 'w, 'm, 'd>,
        holder: &'w Object<'m, 'd>,
        need: &Need,
        (position, value): (usize, &Value<'_>),
        focus: Focus<'_, 'w, 'm, 'd>,
    ) -> Vec<Demand<'w, 'm, 'd>> {
        let Self { workspace, side, .. } = *self;
        let Some(target) = self.target(need, value) else { return Vec::new() };
        let first = |path| scope.values(path).into_iter().next();
        let role = need.role.as_ref().and_then(first).and_then(|name| workspace.find(ROLE, &name, side).managed());
        let source = need.source.as_ref().and_then(first);
        let source = source.as_ref().and_then(visible);

        let role_arn = role.map(|role| workspace.expected(role, "arn", side));
        let (caller, who) = match (&need.service, role.zip(role_arn.as_deref())) {
            (None, Some((role, arn))) => (Caller::Role(arn), role.address().to_owned()),
            (Some(service), _) if target.object.is_some() => {
                (Caller::Service(service, source), format!("{service} {}", source.unwrap_or_default()))
            }
            _ => return Vec::new(),
        };

        let subject = need.who.as_ref().and_then(|path| {
            let count = scope.visited.borrow().len();
            scope.values(path);
            scope.visited.borrow().get(count).copied()
        });
        if let Focus::Changes(former) = focus {
            let mut objects = [holder].into_iter().chain(role).chain(target.object);
            let is_reached = objects.any(Object::may_break)
                || scope.visited.borrow().iter().any(|object| object.may_break())
                || [former, self]
                    .iter()
                    .any(|judge| judge.grants(role, target.object).iter().any(|one| one.may_change()));
            if !is_reached {
                return Vec::new();
            }
        }

        let is_outside = target.object.is_none() && need.kind.is_some();
        let parties = Parties {
            who: subject.filter(|one| one.address() != holder.address()).map(|one| workspace.displayed(one)),
            what: target.object.map(|object| workspace.displayed(object)),
            by: role.map(|role| workspace.displayed(role)),
            at: (is_outside && need.each.is_none() && need.to.hops.is_empty()).then_some(position),
            is_open: is_outside,
            ..Parties::default()
        };

        let grants = self.grants(role, target.object);
        let rule = target.object.and_then(|object| plangate_catalog::find(object.kind)?.resource_policy.as_ref());
        let is_required = rule.is_some_and(|rule| rule.is_required);
        let what = target.object.map(Object::address).or(target.arns.first().map(String::as_str)).unwrap_or_default();
        let demands = need.actions.iter().enumerate().filter_map(|(action, name)| {
            let key = [who.clone(), name.clone(), what.to_owned()];
            if matches!(focus, Focus::Keys(keys) if !keys.contains(&key)) {
                return None;
            }
            let request = Request { caller, action: name, resources: &target.arns };
            let mut involved = Vec::new();
            let is_met = self.is_allowed(request, &grants, is_required, &mut involved);
            involved.extend(role.into_iter().chain(target.object));
            Some(Demand { key, is_met, parties: Parties { action, ..parties.clone() }, involved })
        });
        demands.collect()
    }

    /// The policies of the caller's role, and those of the target.
    fn grants(
        &self,
        role: Option<&'w Object<'m, 'd>>,
        target: Option<&'w Object<'m, 'd>>,
    ) -> [Rc<Grants<'w, 'm, 'd>>; 2] {
        let Self { workspace, side, .. } = *self;
        let of_role = role.map(|role| {
            let read = || Rc::new(Grants::new(workspace.policies_of(role, side)));
            Rc::clone(self.of_roles.borrow_mut().entry(role.address()).or_insert_with(read))
        });
        let of_target = target.map(|target| {
            let read = || Rc::new(Grants::new(workspace.policies_on(target, side)));
            Rc::clone(self.of_targets.borrow_mut().entry(target.address()).or_insert_with(read))
        });
        [of_role, of_target].map(Option::unwrap_or_default)
    }

    /// `is_required` says that a role's permission counts only if the target's policy admits its account.
    fn is_allowed(
        &self,
        request: Request<'_>,
        [of_role, of_target]: &[Rc<Grants<'w, 'm, 'd>>; 2],
        is_required: bool,
        granted_by: &mut Vec<&'w Object<'m, 'd>>,
    ) -> Option<bool> {
        let by_target = of_target.rule_on(request, &self.budget, granted_by);
        let mut by_role = of_role.rule_on(request, &self.budget, granted_by);
        if by_role == Some(Ruling::MayAllow) && is_required {
            by_role = of_target.rule_on(Request { caller: Caller::Account, ..request }, &self.budget, granted_by);
        }

        let rulings = [by_role, by_target];
        match rulings.into_iter().flatten().max() {
            Some(Ruling::Denies) => Some(false),
            Some(Ruling::MayAllow) => Some(true),
            _ => rulings.iter().all(Option::is_some).then_some(false),
        }
    }

    /// `None` if the value names no object of the need's type, or if that is not known.
    fn target(&self, need: &Need, value: &Value<'_>) -> Option<Target<'w, 'm, 'd>> {
        let Self { workspace, side, .. } = *self;
        let Some(kind) = &need.kind else { return Some(Target { object: None, arns: Vec::new() }) };
        let text = visible(value)?;
        let template = plangate_catalog::find(kind)?.results.get("arn")?;
        let is_name = !text.starts_with("arn:") && !text.contains(HOLE_BRACKETS) && !text.contains(".amazonaws.com/");
        let is_other_service = text.starts_with("arn:") && arn::service(text) != arn::service(template);
        // An alias hides which key it is, and AWS's own keys admit the whole account.
        if is_other_service || (is_name && !need.by_name) || text.starts_with("alias/") || text.contains(":alias/") {
            return None;
        }

        let (object, arn) = match workspace.find(kind, value, side) {
            Named::Managed(object) => (Some(object), workspace.expected(object, "arn", side)),
            Named::Outside if !need.is_guess => (None, outside_arn(template, text, is_name)?),
            _ => return None,
        };
        let mut arns = vec![arn + &need.below];
        // A policy can name the qualifier of a function.
        arns.extend((need.below.is_empty() && text.starts_with("arn:")).then(|| text.to_owned()));
        if need.is_guess {
            arns.extend(arns.first().map(|arn| format!("{arn}/*")));
        }
        Some(Target { object, arns })
    }
}

fn outside_arn(template: &str, text: &str, is_name: bool) -> Option<String> {
    const SECRET_PARTS: usize = 7;
    if text.starts_with("arn:") {
        return Some(match template.contains(":secret:") {
            // A key can follow, and the random suffix can be left out.
            true => Vec::from_iter(text.split(':').take(SECRET_PARTS)).join(":") + "*",
            // The need adds the stream of a table.
            false => text.split("/stream/").next()?.to_owned(),
        });
    }

    let image = text.split_once(".dkr.ecr.").and_then(|(_, rest)| rest.split_once('/')?.1.split([':', '@']).next());
    let name = match image {
        Some(image) if template.contains(":ecr:") => image,
        _ if is_name => text,
        _ => return None,
    };
    Some(fill(template, |token| if token == "region" { OWN_ACCOUNT } else { name }.to_owned()))
}
