//! `dist`: builds the site so that any static host can serve it under any path. It uploads nothing.

use crate::arguments::Arguments;
use crate::epochs;
use crate::failure::Failure;
use crate::files;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use std::fs;

pub(crate) const HELP: &str = "\
cargo xtask dist [--epoch N] [--address URL]

Builds the release site into dist/. All its URLs are relative, so you can copy the folder to any
static host. v/N/ holds the build of each earlier epoch N, which replays that epoch's share URLs.
Each is built once from its own commit and cached.

  --epoch N      build only epoch N, into dist/v/N/
  --address URL  the URL where the site will be hosted; link previews need it for their image";

pub(crate) fn run(project: &Project, mut arguments: Arguments) -> Result<(), Failure> {
    let epoch = arguments.number("--epoch")?;
    let address = arguments.value("--address")?;
    if let Some(wrong) = address.as_deref().filter(|text| !is_http_url(text)) {
        return Err(arguments.usage_error(&format!(
            "--address takes the site's URL, such as https://example.org/vsr/, not `{wrong}`"
        )));
    }
    arguments.finish()?;
    if let Some(number) = epoch {
        return epochs::publish_one(project, number.into());
    }
    let tools = setup::prepare(project, Needs::PAGE)?;
    site::build(project, &tools, Profile::Release)?;
    let index = project.dist().join("index.html");
    let html = fs::read_to_string(&index)
        .map_err(|error| Failure::work(format!("cannot read {}: {error}", index.display())))?;
    if let Some(address) = root_relative_url(&html) {
        return Err(Failure::work(format!(
            "dist/index.html refers to `{address}`, which a host that serves the page under a path does not have"
        )));
    }
    if let Some(address) = address {
        fs::write(&index, with_absolute_preview_url(&html, &address))
            .map_err(|error| files::io_failure("write", &index, &error))?;
    }
    epochs::publish_all(project, &project.dist(), epochs::Build::Release)?;
    println!("the site is in {}", project.dist().display());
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

/// Makes the preview image's URL absolute, because link preview crawlers need that.
fn with_absolute_preview_url(html: &str, address: &str) -> String {
    let folder = address.trim_end_matches('/');
    html.replace(
        "content=\"./preview.png\"",
        &format!("content=\"{folder}/preview.png\""),
    )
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
    use super::{is_http_url, root_relative_url, with_absolute_preview_url};

    #[test]
    fn preview_image_url_is_absolute() {
        let html = "<meta property=\"og:image\" content=\"./preview.png\" />";
        for address in ["https://example.org/vsr", "https://example.org/vsr/"] {
            assert!(is_http_url(address));
            assert_eq!(
                with_absolute_preview_url(html, address),
                "<meta property=\"og:image\" content=\"https://example.org/vsr/preview.png\" />"
            );
        }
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
