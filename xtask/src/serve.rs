//! `serve`: installs missing tools, builds the site and serves it locally.

use crate::arguments::number;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile, Server};
use crate::watch::Watch;
use anyhow::{Context, Result, bail, ensure};
use lexopt::{Arg::Long, Parser};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::thread;
use std::time::Duration;

pub(crate) const HELP: &str = "\
cargo xtask serve [--port N] [--debug] [--watch] [--check]

Installs missing tools, builds the page and serves it until you press Ctrl+C.

  --port N   serve at port N, or at the next free one (default 8080)
  --debug    build a slower engine incrementally, with source maps and Lit's warnings
  --watch    build again whenever a source file changes; reload the page to see it
  --check    build, fetch the page once from the running server, print OK and stop";

const PORT: u16 = 8080;
const FETCH_TIMEOUT: Duration = Duration::from_secs(10);
/// The paths that `--check` fetches. The empty path is the page itself.
const CHECKED_PATHS: [&str; 4] = ["", "embed.js", "sim-wasm.js", "sim-wasm_bg.wasm"];

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let (mut port, mut profile) = (PORT, Profile::Release);
    let (mut is_watching, mut is_check) = (false, false);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("port") => port = number(&mut parser, "--port")?,
            Long("debug") => profile = Profile::Debug,
            Long("watch") => is_watching = true,
            Long("check") => is_check = true,
            _ => bail!(argument.unexpected()),
        }
    }

    // The build installs the npm packages while the engine compiles.
    let needs = Needs {
        npm: false,
        ..Needs::PAGE
    };
    let tools = setup::prepare(project, needs)?;
    let watch = is_watching.then(|| Watch::start(project.root()));
    site::build(project, &tools, profile)?;
    let server = Server::start(project, &tools, port)?;
    if let Some(notice) = server.notice() {
        println!("{notice}");
    }
    if is_check {
        for part in CHECKED_PATHS {
            fetch(server.address(), part)
                .with_context(|| format!("cannot fetch {}{part}", server.address()))?;
        }
        println!("OK: {} answers", server.address());
        return Ok(());
    }
    println!(
        "\nVSR Playground is at {}\nPress Ctrl+C to stop.",
        server.address()
    );
    if let Some(mut watch) = watch {
        let project = project.clone();
        // The thread is never joined: it ends with the process.
        thread::spawn(move || {
            loop {
                watch.wait();
                if let Err(failure) = site::build(&project, &tools, profile) {
                    eprintln!("error: {failure:#}");
                }
            }
        });
    }
    server.wait()
}

/// Requests the path `part` from the server at `address`, and fails unless the status is 200.
fn fetch(address: &str, part: &str) -> Result<()> {
    let host = address.trim_start_matches("http://").trim_end_matches('/');
    let mut stream = TcpStream::connect(host)?;
    stream.set_read_timeout(Some(FETCH_TIMEOUT))?;
    let request = format!("GET /{part} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes())?;
    let mut reply = Vec::new();
    stream.read_to_end(&mut reply)?;
    let head = String::from_utf8_lossy(&reply);
    let status = head.lines().next().unwrap_or("no answer");
    ensure!(status.starts_with("HTTP/1.1 200 "), "{status}");
    Ok(())
}
