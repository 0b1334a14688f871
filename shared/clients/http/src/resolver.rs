//! Name resolution. A client connects only to the addresses that its resolver returns.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

use http::Uri;
use ureq::Error;
use ureq::config::Config;
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::NextTimeout;

use crate::address;
use crate::error::Forbidden;

/// Resolves names below `localhost` to this machine (RFC 6761), and all other names as usual.
#[derive(Debug, Default)]
pub(crate) struct LoopbackResolver(DefaultResolver);

impl Resolver for LoopbackResolver {
    fn resolve(&self, uri: &Uri, config: &Config, timeout: NextTimeout) -> Result<ResolvedSocketAddrs, Error> {
        let Some(addresses) = uri.host().and_then(address::loopback_addresses) else {
            // The request was not sent if the name cannot be resolved.
            return self.0.resolve(uri, config, timeout).map_err(|error| match error {
                Error::Io(_) => Error::HostNotFound,
                other => other,
            });
        };
        let port = uri.port_u16().unwrap_or(if uri.scheme_str() == Some("https") { 443 } else { 80 });
        let mut resolved = self.empty();
        for ip in addresses {
            resolved.push(SocketAddr::new(ip, port));
        }
        Ok(resolved)
    }
}

type Check = dyn Fn(&Uri, IpAddr) -> Result<(), String> + Send + Sync;

/// Resolves names as `names` does, and refuses the answer if one of its addresses is forbidden.
pub(crate) struct CheckedResolver<R> {
    pub(crate) names: R,
    pub(crate) check: Box<Check>,
}

impl<R> fmt::Debug for CheckedResolver<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CheckedResolver")
    }
}

impl<R: Resolver> Resolver for CheckedResolver<R> {
    fn resolve(&self, uri: &Uri, config: &Config, timeout: NextTimeout) -> Result<ResolvedSocketAddrs, Error> {
        let found = self.names.resolve(uri, config, timeout)?;
        for address in found.iter() {
            (self.check)(uri, address.ip()).map_err(|why| Error::Other(Box::new(Forbidden(why))))?;
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;
    use std::sync::Mutex;

    use super::*;

    /// Name resolution that gives one answer after the other.
    #[derive(Debug)]
    struct Script(Mutex<VecDeque<Vec<SocketAddr>>>);

    impl Resolver for Script {
        fn resolve(&self, _: &Uri, _: &Config, _: NextTimeout) -> Result<ResolvedSocketAddrs, Error> {
            let mut found = self.empty();
            self.0.lock().unwrap().pop_front().unwrap_or_default().into_iter().for_each(|address| found.push(address));
            Ok(found)
        }
    }

    /// Nothing is dialled here: the client dials only what a resolver returns.
    #[test]
    fn a_name_that_leads_elsewhere_the_second_time_is_refused() {
        let [here, elsewhere] = ["127.0.0.1:8080", "192.0.2.1:80"].map(|address| address.parse().unwrap());
        let answers = [vec![here], vec![elsewhere], vec![here, elsewhere], vec![here]];
        let check = Box::new(|_: &Uri, ip: IpAddr| if ip.is_loopback() { Ok(()) } else { Err(ip.to_string()) });
        let resolver = CheckedResolver { names: Script(Mutex::new(answers.into())), check };
        let (uri, config) = ("http://localhost:8080/v1".parse().unwrap(), Config::default());
        let answers = [(); 4].map(|()| resolver.resolve(&uri, &config, NextTimeout::default()));
        assert_eq!(answers.each_ref().map(Result::is_ok), [true, false, false, true]);
        let is_forbidden = |error: &Error| matches!(error, Error::Other(why) if why.is::<Forbidden>());
        assert!(answers.iter().filter_map(|answer| answer.as_ref().err()).all(is_forbidden));
    }
}
