//! `dist`: builds the site so that any static host can serve it under any path. It uploads nothing.

use crate::arguments::{number, usage_error};
use crate::epochs;
use crate::files;
use crate::project::Project;
use crate::setup::{self, Needs, ToolPaths};
use crate::site::{self, Profile};
use anyhow::{Result, bail};
use fs_err as fs;
use lexopt::{Arg::Long, Parser, ValueExt};
use std::path::Path;

pub(crate) const HELP: &str = "\
cargo xtask dist [--epoch N] [--address URL] [--epochs-from URL]

Builds the release site into dist/. All its URLs are relative, so you can copy the folder to any
static host. v/N/ holds the build of each earlier epoch N, which replays that epoch's share URLs.
Each is built once from its own commit and cached.

  --epoch N          build only epoch N, into dist/v/N/
  --address URL      the URL where the site will be hosted; link previews need it for their image
  --epochs-from URL  include only the earlier epochs that the live site at URL serves. They are
                     copied from it, or built if it has no list of their files. A first
                     publication builds none, and needs no git history. Behind a login, it
                     builds every epoch that this repository may have published";

/// The pages at the top of the site that have a link preview.
const PREVIEW_PAGES: [&str; 3] = ["index.html", "article.html", "simulation.html"];

/// The folders whose pages have a link preview.
const PREVIEW_FOLDERS: [&str; 4] = ["story", "challenge", "experiment", "docs"];

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let (mut epoch, mut address, mut live_site) = (None, None, None);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("epoch") => epoch = Some(number(&mut parser, "--epoch")?),
            Long("address") => address = Some(site_url(&mut parser, "--address")?),
            Long("epochs-from") => live_site = Some(site_url(&mut parser, "--epochs-from")?),
            _ => bail!(argument.unexpected()),
        }
    }
    if epoch.is_some() && live_site.is_some() {
        return Err(usage_error("give either --epoch or --epochs-from"));
    }
    if let Some(number) = epoch {
        return epochs::publish_one(project, number.into());
    }
    let tools = setup::prepare(project, Needs::PAGE)?;
    if let Some(live_site) = live_site {
        let stage = project.scratch().join("live-site");
        epochs::live::collect(project, &tools, &live_site, &stage)?;
        build_current(project, &tools, address.as_deref())?;
        epochs::live::install(project, &tools, &stage)?;
    } else {
        build(project, &tools, address.as_deref())?;
    }
    println!("the site is in {}", project.dist().display());
    Ok(())
}

/// Parses the value of `flag`.
pub(crate) fn site_url(parser: &mut Parser, flag: &str) -> Result<String> {
    let url = parser.value()?.string()?;
    if !is_http_url(&url) {
        return Err(usage_error(format!(
            "{flag} takes the site's URL, such as https://example.org/vsr/, not `{url}`"
        )));
    }
    Ok(url)
}

/// Builds the release site and its earlier epochs into `dist/`.
pub(crate) fn build(project: &Project, tools: &ToolPaths, address: Option<&str>) -> Result<()> {
    build_current(project, tools, address)?;
    epochs::publish_all(project, &project.dist(), epochs::Build::Release).map(drop)
}

fn build_current(project: &Project, tools: &ToolPaths, address: Option<&str>) -> Result<()> {
    site::build(project, tools, Profile::Release)?;
    if let Some(url) = root_relative_url(&fs::read_to_string(project.dist().join("index.html"))?) {
        bail!(
            "dist/index.html refers to `{url}`, which a host that serves the page under a path does not have"
        );
    }
    if let Some(address) = address {
        set_preview_address(&project.dist(), address)?;
    }
    Ok(())
}

fn is_http_url(text: &str) -> bool {
    let rest = text
        .strip_prefix("https://")
        .or_else(|| text.strip_prefix("http://"));
    rest.is_some_and(|rest| {
        !rest.is_empty() && !rest.contains(|c: char| c.is_whitespace() || "\"<>&".contains(c))
    })
}

/// Makes the URLs of all preview images absolute, because link preview crawlers need that.
fn set_preview_address(site: &Path, address: &str) -> Result<()> {
    let mut pages = Vec::from(PREVIEW_PAGES.map(|name| site.join(name)));
    for folder in PREVIEW_FOLDERS.map(|name| site.join(name)) {
        let paths = files::names(&folder)?
            .into_iter()
            .map(|name| folder.join(name));
        pages.extend(paths.filter(|path| path.extension().is_some_and(|end| end == "html")));
    }
    let absolute = format!("content=\"{}/", address.trim_end_matches('/'));
    for page in pages {
        let html = fs::read_to_string(&page)?
            .replace("content=\"./", &absolute)
            .replace("content=\"../", &absolute);
        fs::write(&page, html)?;
    }
    Ok(())
}

/// Returns the first URL in `html` that starts with `/`.
fn root_relative_url(html: &str) -> Option<&str> {
    ["href=\"/", "src=\"/"].iter().find_map(|opening| {
        let at = html.find(opening)? + opening.len() - 1;
        html[at..].split('"').next()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn preview_image_urls_become_absolute() {
        let site = std::env::temp_dir().join(format!("vsr-previews-{}", std::process::id()));
        for folder in PREVIEW_FOLDERS {
            fs::create_dir_all(site.join(folder)).expect("writable");
        }
        fs::write(site.join("story/a1.png"), b"\x89PNG").expect("writable");
        let meta = |url: &str| format!("<meta property=\"og:image\" content=\"{url}\" />");
        let pages = [
            ("index.html", "./", "preview.png"),
            ("article.html", "./", "article.png"),
            ("simulation.html", "./", "simulation.png"),
            ("story/a1.html", "../", "story/a1.png"),
            ("docs/page.html", "../", "preview.png"),
        ];
        for address in ["https://example.org/vsr", "https://example.org/vsr/"] {
            assert!(is_http_url(address));
            for (page, root, image) in pages {
                fs::write(site.join(page), meta(&format!("{root}{image}"))).expect("writable");
            }
            set_preview_address(&site, address).expect("rewritten");
            for (page, _, image) in pages {
                let expected = meta(&format!("https://example.org/vsr/{image}"));
                assert_eq!(fs::read_to_string(site.join(page)).unwrap(), expected);
            }
        }
        files::remove(&site).expect("removable");
        for wrong in ["example.org", "https://", "https://a b", "https://a\"b"] {
            assert!(!is_http_url(wrong), "{wrong}");
        }
    }

    #[test]
    fn root_relative_url_is_detected() {
        assert_eq!(
            root_relative_url("<script src=\"/app.js\"></script>"),
            Some("/app.js")
        );
        assert_eq!(
            root_relative_url("<link href=\"./style.css\"><a href=\"#v=1\">"),
            None
        );
    }
}
