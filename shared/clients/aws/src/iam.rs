//! Reads the policies of an IAM role.

use aws_config::SdkConfig;
use aws_smithy_runtime_api::client::result::SdkError;
use percent_encoding::percent_decode_str;
use serde_json::Value;

use crate::endpoint::global_config;
use crate::service::{CallError, Names, Post, Service};
use crate::xml;

const IAM: Names = Names { id: "IAM", host: "iam", target: "" };

/// A client of IAM.
#[derive(Debug, Clone)]
pub struct Iam(Service);

impl Iam {
    /// Returns `None` for a partition whose endpoint is not known.
    pub fn new(config: &SdkConfig, partition: &str) -> Option<Self> {
        Some(Self(Service::new(&global_config(config, IAM.host, partition)?, IAM)))
    }

    /// Reads the permissions boundary of a role, if it has one.
    pub async fn boundary(&self, role: &str) -> Result<Option<Value>, CallError> {
        match xml::text(&self.call("GetRole", &[("RoleName", role)]).await?, "PermissionsBoundaryArn") {
            Some(arn) => self.managed_policy(&arn).await.map(Some),
            None => Ok(None),
        }
    }

    /// Reads all inline and attached policies of a role.
    pub async fn policies(&self, role: &str) -> Result<Vec<Value>, CallError> {
        let mut policies = Vec::new();
        for name in self.list("ListRolePolicies", role, "member").await? {
            let answer = self.call("GetRolePolicy", &[("RoleName", role), ("PolicyName", &name)]).await?;
            policies.push(document(&answer, "PolicyDocument").ok_or_else(unreadable)?);
        }
        for arn in self.list("ListAttachedRolePolicies", role, "PolicyArn").await? {
            policies.push(self.managed_policy(&arn).await?);
        }
        Ok(policies)
    }

    async fn managed_policy(&self, arn: &str) -> Result<Value, CallError> {
        let version = xml::text(&self.call("GetPolicy", &[("PolicyArn", arn)]).await?, "DefaultVersionId")
            .ok_or_else(unreadable)?;
        let answer = self.call("GetPolicyVersion", &[("PolicyArn", arn), ("VersionId", &version)]).await?;
        document(&answer, "Document").ok_or_else(unreadable)
    }

    async fn list(&self, operation: &'static str, role: &str, element: &str) -> Result<Vec<String>, CallError> {
        let mut items = Vec::new();
        let mut page = self.call(operation, &[("RoleName", role)]).await?;
        loop {
            items.extend(xml::texts(&page, element).ok_or_else(unreadable)?);
            if xml::text(&page, "IsTruncated").as_deref() != Some("true") {
                return Ok(items);
            }
            let marker = xml::text(&page, "Marker").ok_or_else(unreadable)?;
            page = self.call(operation, &[("RoleName", role), ("Marker", &marker)]).await?;
        }
    }

    async fn call(&self, operation: &'static str, parameters: &[(&str, &str)]) -> Result<String, CallError> {
        let common = [("Action", operation), ("Version", "2010-05-08")];
        let body =
            form_urlencoded::Serializer::new(String::new()).extend_pairs(common).extend_pairs(parameters).finish();
        let headers = vec![("content-type", "application/x-www-form-urlencoded".to_owned())];
        let request = Post { path: "/".to_owned(), headers, body: body.into_bytes() };

        let answer =
            self.0.send(operation, request, |answer| String::from_utf8(answer.body().bytes()?.to_vec()).ok()).await?;
        // Any other page would read as an empty list, and so as a role without permissions.
        answer.trim_end().ends_with(&format!("</{operation}Response>")).then_some(answer).ok_or_else(unreadable)
    }
}

/// IAM percent-encodes policy documents.
fn document(answer: &str, element: &str) -> Option<Value> {
    serde_json::from_str(&percent_decode_str(&xml::text(answer, element)?).decode_utf8().ok()?).ok()
}

fn unreadable() -> CallError {
    SdkError::construction_failure("IAM's response cannot be read")
}
