//! A machine's address. A name is resolved at each use, so one that no longer resolves is only a machine that is down.

use std::fmt;
use std::net::{Ipv4Addr, SocketAddr};
use std::str::FromStr;

use anyhow::{Context, Error, Result, ensure};

#[derive(Clone)]
pub struct Address(String);

impl Address {
    pub(crate) async fn resolve(&self) -> Result<SocketAddr> {
        let found = tokio::net::lookup_host(&self.0).await.ok();
        let first = found.and_then(|mut all| all.next());
        first.with_context(|| format!("cannot resolve {self}"))
    }
}

impl From<SocketAddr> for Address {
    fn from(address: SocketAddr) -> Self {
        Self(address.to_string())
    }
}

impl FromStr for Address {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        let text = text.trim();
        if let Ok(port) = text.parse() {
            return Ok(SocketAddr::from((Ipv4Addr::LOCALHOST, port)).into());
        }
        let (host, port) = text.rsplit_once(':').unwrap_or_default();
        ensure!(
            !host.is_empty() && port.parse::<u16>().is_ok(),
            "expected a port or HOST:PORT, such as 7100 or 127.0.0.1:7100"
        );
        Ok(Self(text.to_owned()))
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
