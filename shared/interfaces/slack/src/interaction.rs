//! What somebody did in Slack: pressed one of our buttons, or submitted our modal.
//!
//! Slack adds fields when it likes, so what is not used here is passed over; what is used has one type, bounds, and a form.

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, RunId};
use plangate_records::run::batch::MAX_BATCH_RUNS;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::slack_id;
use serde::Deserialize;

use crate::form;
use crate::signature::Verified;

/// The action of the button that approves.
pub const APPROVE: &str = "plangate.approve";
/// The action of the button that asks for a reason, to reject.
pub const REJECT: &str = "plangate.reject";
/// The action of the button that asks for a link to the whole plan.
pub const REVIEW: &str = "plangate.review";
/// The action of the button that opens that link.
pub const OPEN_LINK: &str = "plangate.open-link";
/// The action of the button that sends a link to the errors of a failed run.
pub const SEE_WHY: &str = "plangate.see-why";
/// The action of the button that renews an expired run.
pub const RENEW: &str = "plangate.renew";
/// The modal that asks for the reason of a rejection.
pub const REASON_MODAL: &str = "plangate.reason";
/// The modal that asks why critical findings are accepted.
pub const APPROVAL_MODAL: &str = "plangate.accept";
/// In the value of a button that approves, what follows this is the text of that modal. In the metadata of a review's
/// dialog, it is the channel.
pub(crate) const CONFIRMATION_SEPARATOR: char = '|';
/// The block, and the action in it, in which the reason stands.
pub const REASON: &str = "reason";
/// The same for the workspaces that are chosen in the dialog of a review.
pub const WORKSPACES: &str = "workspaces";
/// The same for its checkbox, which accepts the critical findings.
pub const CRITICAL: &str = "critical";

/// What an interaction is about, and what was shown. Written into buttons and modals, and on its way back compared with the record and
/// never believed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct About {
    /// The run or the change.
    pub target: Target,
    /// The digest of what was shown: the projection of the run, or the documents and effects of the change.
    pub shown: Digest,
}

/// What people decide on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Target {
    /// A run.
    Run(RunId),
    /// A change of the configuration.
    Change(ChangeId),
    /// The stored batch of runs with the digest [`About::shown`].
    Batch,
    /// The runs of the review link with the digest [`About::shown`].
    Link,
}

impl std::fmt::Display for Target {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Run(run) => run.fmt(f),
            Self::Change(change) => change.fmt(f),
            Self::Batch => f.write_str("batch"),
            Self::Link => f.write_str("link"),
        }
    }
}

impl std::fmt::Display for About {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "v1 {} {}", self.target, self.shown)
    }
}

impl About {
    /// Names a run in a button that decides nothing.
    pub(crate) fn ended(run: &Run) -> Self {
        Self { target: Target::Run(run.id.clone()), shown: run.bundle.digest }
    }

    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(' ');
        let (version, target, shown) = (parts.next()?, parts.next()?, parts.next()?);
        if version != "v1" || parts.next().is_some() {
            return None;
        }
        let target = match target {
            "batch" => Target::Batch,
            "link" => Target::Link,
            _ => target.parse().map(Target::Run).or_else(|_| target.parse().map(Target::Change)).ok()?,
        };
        Some(Self { target, shown: shown.parse().ok()? })
    }
}

/// Who did it, as Slack says: ids and nothing else. Who that is, configuration tells (`R50`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender {
    /// The team that the user belongs to.
    pub team: String,
    /// The user.
    pub user: String,
}

/// Which of our buttons.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Button {
    /// Approve.
    Approve,
    /// Ask for a reason, to reject.
    Reject,
    /// Ask for a link to the whole plan.
    Review,
    /// Open that link.
    OpenLink,
    /// See why.
    SeeWhy,
    /// Plan an expired run again.
    Renew,
}

/// Somebody pressed a button of a message of ours.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pressed {
    /// Who.
    pub sender: Sender,
    /// The channel in which the message stands.
    pub channel: String,
    /// What opens a modal, for three seconds.
    pub trigger: String,
    /// Which button.
    pub button: Button,
    /// What it is about.
    pub about: About,
    /// What the person has to confirm in a modal before the approval counts.
    pub confirmation: Option<String>,
    /// Names this very press, however often Slack tells of it.
    pub action: Digest,
}

/// Somebody submitted the modal that asks for a reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submitted {
    /// Who.
    pub sender: Sender,
    /// What it is about.
    pub about: About,
    /// What the modal was for.
    pub choice: Choice,
    /// The reason, as it was typed.
    pub reason: String,
    /// The further inputs, if it is the dialog of a review.
    pub selection: Option<Selection>,
    /// Names this very submission, however often Slack tells of it.
    pub action: Digest,
}

/// What somebody has chosen in the dialog of a review.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Selection {
    /// The channel in which the dialog was opened.
    pub channel: String,
    /// The chosen runs, each as the dialog has offered it.
    pub runs: Vec<About>,
    /// Whether the checkbox for the critical findings is selected.
    pub accepts_critical: bool,
}

/// What somebody did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Interaction {
    /// Pressed a button.
    Pressed(Pressed),
    /// Submitted the modal.
    Submitted(Submitted),
}

/// A request of Slack's that is none that our messages and modals bring about.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InteractionError {
    /// It does not have the form that Slack documents. The detail names fields, never values.
    #[error("the interaction cannot be read: {0}")]
    Malformed(String),
    /// It is about something that is not ours.
    #[error("the interaction does not belong to plangate: unknown `{0}`")]
    NotOurs(&'static str),
}

#[derive(Deserialize)]
struct Kind {
    r#type: String,
}

#[derive(Deserialize)]
struct Id {
    id: String,
}

#[derive(Deserialize)]
struct User {
    id: String,
    #[serde(default)]
    team_id: Option<String>,
}

#[derive(Deserialize)]
struct BlockActions {
    /// Null if the app is installed for a whole organisation.
    team: Option<Id>,
    user: User,
    channel: Id,
    trigger_id: String,
    actions: Vec<Action>,
}

#[derive(Deserialize)]
struct Action {
    r#type: String,
    action_id: String,
    action_ts: String,
    value: String,
}

#[derive(Deserialize)]
struct ViewSubmission {
    team: Option<Id>,
    user: User,
    view: View,
}

#[derive(Deserialize)]
struct View {
    id: String,
    callback_id: String,
    private_metadata: String,
    state: State,
}

#[derive(Deserialize)]
struct State {
    values: Values,
}

#[derive(Deserialize)]
struct Values {
    reason: ReasonBlock,
    workspaces: Option<WorkspacesBlock>,
    critical: Option<CriticalBlock>,
}

#[derive(Deserialize)]
struct WorkspacesBlock {
    workspaces: Options,
}

#[derive(Deserialize)]
struct CriticalBlock {
    critical: Options,
}

#[derive(Deserialize)]
struct Options {
    selected_options: Option<Vec<SelectedOption>>,
}

#[derive(Deserialize)]
struct SelectedOption {
    value: String,
}

#[derive(Deserialize)]
struct ReasonBlock {
    reason: Input,
}

#[derive(Deserialize)]
struct Input {
    #[serde(default)]
    value: Option<String>,
}

impl Interaction {
    /// Reads what a verified request tells.
    ///
    /// # Errors
    /// It is none that our messages and modals bring about.
    pub fn parse(request: &Verified<'_>) -> Result<Self, InteractionError> {
        let malformed = || InteractionError::Malformed("the form must have exactly one field, `payload`".to_owned());
        let payload = form::payload(request.body()).ok_or_else(malformed)?;
        let Kind { r#type } = read(&payload)?;
        match r#type.as_str() {
            "block_actions" => pressed(read(&payload)?).map(Self::Pressed),
            "view_submission" => submitted(read(&payload)?).map(Self::Submitted),
            _ => Err(InteractionError::NotOurs("type")),
        }
    }
}

fn read<'a, T: Deserialize<'a>>(payload: &'a [u8]) -> Result<T, InteractionError> {
    serde_json::from_slice(payload).map_err(|error| {
        // The place alone: what stood there is somebody's text.
        InteractionError::Malformed(format!("invalid JSON at line {} column {}", error.line(), error.column()))
    })
}

fn sender(team: Option<Id>, user: User) -> Result<Sender, InteractionError> {
    // In a channel shared with others the user may belong to another team than the one that has the app.
    let team = user.team_id.or(team.map(|team| team.id)).filter(|team| slack_id(team, "TE"));
    let team = team.ok_or_else(|| InteractionError::Malformed("`team` is not a team id".to_owned()))?;
    if !slack_id(&user.id, "UW") {
        return Err(InteractionError::Malformed("`user` is not a user id".to_owned()));
    }
    Ok(Sender { team, user: user.id })
}

fn name(parts: &[&str]) -> Digest {
    // Ids and times have no such byte.
    Digest::of(parts.join("\0").as_bytes())
}

fn pressed(payload: BlockActions) -> Result<Pressed, InteractionError> {
    let sender = sender(payload.team, payload.user)?;
    let [action] = payload.actions.as_slice() else {
        return Err(InteractionError::Malformed("`actions` must have exactly one action".to_owned()));
    };
    if action.r#type != "button" {
        return Err(InteractionError::NotOurs("action"));
    }
    let button = match action.action_id.as_str() {
        APPROVE => Button::Approve,
        REJECT => Button::Reject,
        REVIEW => Button::Review,
        OPEN_LINK => Button::OpenLink,
        SEE_WHY => Button::SeeWhy,
        RENEW => Button::Renew,
        _ => return Err(InteractionError::NotOurs("action")),
    };
    let (value, confirmation) = match action.value.split_once(CONFIRMATION_SEPARATOR) {
        Some((value, text)) if button == Button::Approve => (value, Some(text.to_owned())),
        _ => (action.value.as_str(), None),
    };
    let about = About::parse(value).ok_or(InteractionError::NotOurs("value"))?;
    let bounded = |text: &str| (1..=255).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic());
    if !bounded(&payload.trigger_id) || !bounded(&action.action_ts) {
        return Err(InteractionError::Malformed("`trigger_id` or `action_ts` is invalid".to_owned()));
    }
    if !slack_id(&payload.channel.id, "CGD") {
        return Err(InteractionError::Malformed("`channel` is not a channel id".to_owned()));
    }
    let named = name(&["button", &sender.team, &sender.user, &action.action_id, &action.action_ts, &action.value]);
    Ok(Pressed {
        sender,
        channel: payload.channel.id,
        trigger: payload.trigger_id,
        button,
        about,
        confirmation,
        action: named,
    })
}

fn submitted(payload: ViewSubmission) -> Result<Submitted, InteractionError> {
    let sender = sender(payload.team, payload.user)?;
    let view = payload.view;
    let choice = match view.callback_id.as_str() {
        REASON_MODAL => Choice::Reject,
        APPROVAL_MODAL => Choice::Approve,
        _ => return Err(InteractionError::NotOurs("callback_id")),
    };
    let (about, channel) =
        view.private_metadata.split_once(CONFIRMATION_SEPARATOR).unwrap_or((&view.private_metadata, ""));
    let about = About::parse(about).ok_or(InteractionError::NotOurs("private_metadata"))?;
    let Values { reason, workspaces, critical } = view.state.values;
    let selection = (about.target == Target::Link).then(|| selection(channel, workspaces, critical)).transpose()?;
    let reason = reason.reason.value.unwrap_or_default();
    // Slack holds the text to the modal's bound; this one only keeps what is absurd out.
    if !(1..=255).contains(&view.id.len()) || reason.len() > 16 * 1024 {
        return Err(InteractionError::Malformed("`view` is too large".to_owned()));
    }
    let named = name(&["modal", &sender.team, &sender.user, &view.id, &view.private_metadata, &reason]);
    Ok(Submitted { sender, about, choice, reason, selection, action: named })
}

fn selection(
    channel: &str,
    workspaces: Option<WorkspacesBlock>,
    critical: Option<CriticalBlock>,
) -> Result<Selection, InteractionError> {
    let options = workspaces.and_then(|block| block.workspaces.selected_options).unwrap_or_default();
    if !slack_id(channel, "CGD") || options.len() > MAX_BATCH_RUNS {
        return Err(InteractionError::Malformed("`view` has no channel, or too many options".to_owned()));
    }
    let runs: Option<Vec<About>> = options.iter().map(|option| About::parse(&option.value)).collect();
    let accepted = critical.and_then(|block| block.critical.selected_options).unwrap_or_default();
    Ok(Selection {
        channel: channel.to_owned(),
        runs: runs.ok_or(InteractionError::NotOurs("value"))?,
        accepts_critical: !accepted.is_empty(),
    })
}

#[cfg(test)]
mod tests {
    use hmac::{Hmac, KeyInit as _, Mac as _};
    use plangate_base::time::Timestamp;
    use plangate_test_support::form_field;
    use serde_json::{Value, json};

    use super::*;
    use crate::signature::{Secret, Secrets, Signed};

    const RUN: &str = "run-01arz3ndektsv4rrffq69g5fav";

    fn digest() -> Digest {
        Digest::of(b"projection")
    }

    fn parse(payload: &Value) -> Result<Interaction, InteractionError> {
        let body = form_field("payload", &payload.to_string());
        let mut hmac = Hmac::<sha2::Sha256>::new_from_slice(b"secret").unwrap();
        hmac.update(format!("v0:1000:{body}").as_bytes());
        let signature = format!("v0={}", hex::encode(hmac.finalize().into_bytes()));
        let signed = Signed { timestamp: Some("1000"), signature: Some(&signature), body: body.as_bytes() };
        let secrets = Secrets { current: Secret::new("secret").unwrap(), previous: None };
        Interaction::parse(&signed.check(&secrets, Timestamp::from_unix_seconds(1000).unwrap()).unwrap())
    }

    fn press() -> Value {
        json!({
            "type": "block_actions", "token": "deprecated", "api_app_id": "A1", "trigger_id": "13345224609.738474920.8088930838d88f",
            "team": {"id": "T0AAAAAAA", "domain": "acme"}, "enterprise": null, "is_enterprise_install": false,
            "user": {"id": "U0BOB0000", "username": "bob", "name": "The Boss", "team_id": "T0AAAAAAA"},
            "channel": {"id": "C0CHANGES", "name": "changes"},
            "container": {"type": "message", "message_ts": "1548261231.000200", "channel_id": "C0CHANGES"},
            "actions": [{"type": "button", "action_id": APPROVE, "block_id": "b", "action_ts": "1548426417.840180",
                "value": format!("v1 {RUN} {}", digest()), "text": {"type": "plain_text", "text": "Approve"}}]
        })
    }

    fn submission() -> Value {
        json!({
            "type": "view_submission", "team": {"id": "T0AAAAAAA"}, "user": {"id": "U0BOB0000", "name": "bob", "team_id": "T0AAAAAAA"},
            "view": {"id": "VMHU10V25", "type": "modal", "callback_id": REASON_MODAL, "hash": "156772938.1827394",
                "private_metadata": format!("v1 {RUN} {}", digest()),
                "state": {"values": {"reason": {"reason": {"type": "plain_text_input", "value": "too much at once"}}}}}
        })
    }

    fn changed(mut payload: Value, pointer: &str, to: Value) -> Value {
        *payload.pointer_mut(pointer).unwrap() = to;
        payload
    }

    #[test]
    fn a_press_is_who_where_which_button_and_what_it_is_about() {
        let Interaction::Pressed(pressed) = parse(&press()).unwrap() else { panic!("not a press") };
        assert_eq!(pressed.sender, Sender { team: "T0AAAAAAA".into(), user: "U0BOB0000".into() });
        assert_eq!((pressed.channel.as_str(), pressed.button), ("C0CHANGES", Button::Approve));
        assert_eq!(pressed.about, About { target: Target::Run(RUN.parse().unwrap()), shown: digest() });
        let change = About { target: Target::Change("chg-0123456789abcdef".parse().unwrap()), shown: digest() };
        for about in [pressed.about, change] {
            assert_eq!(About::parse(&about.to_string()), Some(about));
        }
    }

    #[test]
    fn a_submission_is_who_what_about_and_why() {
        let Interaction::Submitted(submitted) = parse(&submission()).unwrap() else { panic!("not a submission") };
        assert_eq!(submitted.reason, "too much at once");
        assert_eq!(submitted.about.target.to_string(), RUN);
        let none = changed(submission(), "/view/state/values/reason/reason/value", Value::Null);
        let Interaction::Submitted(submitted) = parse(&none).unwrap() else { panic!("not a submission") };
        assert_eq!(submitted.reason, "", "what it means is decided where decisions are");
    }

    #[test]
    fn names_do_not_make_somebody_and_the_team_is_the_users_own() {
        let named = changed(press(), "/user/name", json!("alice"));
        let Interaction::Pressed(pressed) = parse(&named).unwrap() else { panic!("not a press") };
        assert_eq!(pressed.sender.user, "U0BOB0000");
        let guest = changed(press(), "/user/team_id", json!("T0ZZZZZZZ"));
        // An app that is installed for a whole organisation has no team of its own.
        for guest in [changed(guest.clone(), "/team", Value::Null), guest] {
            let Interaction::Pressed(pressed) = parse(&guest).unwrap() else { panic!("not a press") };
            assert_eq!(pressed.sender.team, "T0ZZZZZZZ");
        }
    }

    #[test]
    fn the_same_press_told_again_has_the_same_name_and_another_has_another() {
        let action = |payload: &Value| match parse(payload).unwrap() {
            Interaction::Pressed(pressed) => pressed.action,
            Interaction::Submitted(submitted) => submitted.action,
        };
        assert_eq!(action(&press()), action(&changed(press(), "/trigger_id", json!("1.2.another"))));
        for (pointer, to) in [
            ("/actions/0/action_ts", json!("1548426418.840180")),
            ("/actions/0/action_id", json!(REJECT)),
            ("/user/id", json!("U0ALICE00")),
        ] {
            assert_ne!(action(&press()), action(&changed(press(), pointer, to)), "{pointer}");
        }
        let other = changed(submission(), "/view/state/values/reason/reason/value", json!("corrected"));
        assert_ne!(action(&submission()), action(&other));
    }

    #[test]
    fn whatever_our_messages_do_not_bring_about_is_refused() {
        let value = |text: &str| json!(text);
        for (payload, pointer, to) in [
            (press(), "/type", value("message_action")),
            (changed(press(), "/team", Value::Null), "/user/team_id", Value::Null),
            (press(), "/user/id", value("bob")),
            (press(), "/user/id", value("U0B/OB#1")),
            (press(), "/user/team_id", value("acme")),
            (press(), "/user/id", json!(["U0BOB0000"])),
            (press(), "/channel/id", value("#changes")),
            (press(), "/actions", json!([])),
            (press(), "/actions/0/type", value("static_select")),
            (press(), "/actions/0/action_id", value("other.approve")),
            (press(), "/actions/0/value", value(RUN)),
            (press(), "/actions/0/value", json!(format!("v1 ws-1 {}", digest()))),
            (press(), "/actions/0/value", json!(format!("v1 {RUN} {} more", digest()))),
            (press(), "/actions/0/value", json!(format!("v2 {RUN} {}", digest()))),
            (press(), "/actions/0/value", json!(format!("v1 {RUN} {0},v1 {RUN} {0}", digest()))),
            (press(), "/trigger_id", value("")),
            (submission(), "/view/callback_id", value("other")),
            (submission(), "/view/private_metadata", value("")),
            (submission(), "/view/state/values", json!({"other": {}})),
            (submission(), "/view/id", json!("V".repeat(256))),
        ] {
            let payload = changed(payload, pointer, to);
            assert!(parse(&payload).is_err(), "{pointer}: {payload}");
        }
        let two = press()["actions"][0].clone();
        assert!(parse(&changed(press(), "/actions", json!([two.clone(), two]))).is_err());
    }
}
