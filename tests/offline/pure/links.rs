//! Links between pages, and from the product to its manual, lead somewhere.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use super::repository::{ROOT, pages, texts};

/// The lines outside fenced code blocks.
fn prose(page: &str) -> impl Iterator<Item = &str> {
    let mut is_code = false;
    page.lines().filter(move |line| {
        is_code ^= line.trim_start().starts_with("```");
        !is_code
    })
}

/// The targets of a page's inline links and images, without those on other sites.
fn links(page: &str) -> Vec<&str> {
    let outside_code = prose(page).flat_map(|line| line.split('`').step_by(2));
    let targets = outside_code.flat_map(|text| text.split("](").skip(1)).filter_map(|it| it.split_once(')'));
    targets.map(|(target, _)| target).filter(|it| !it.contains(':')).collect()
}

/// The anchors that GitHub gives a page's headings.
fn anchors(page: &str) -> Vec<String> {
    let headings = prose(page).filter(|line| line.starts_with('#')).map(|it| it.trim_start_matches('#').trim());
    let is_removed = |c: char| !c.is_alphanumeric() && !" -_".contains(c);
    headings.map(|it| it.to_lowercase().replace(is_removed, "").replace(' ', "-")).collect()
}

/// The file that a link on the page `from` names, relative to the repository.
fn destination(from: &Path, link: &str) -> PathBuf {
    let file = link.split('#').next().unwrap_or_default();
    let joined = if file.is_empty() { from.to_owned() } else { from.with_file_name(file) };
    joined.components().fold(PathBuf::new(), |mut path, part| {
        if part != Component::ParentDir || !path.pop() {
            path.push(part);
        }
        path
    })
}

fn resolves(pages: &BTreeMap<PathBuf, String>, from: &Path, link: &str) -> bool {
    let file = destination(from, link);
    match link.split_once('#') {
        Some((_, anchor)) => pages.get(&file).is_some_and(|page| anchors(page).iter().any(|it| it == anchor)),
        None => Path::new(ROOT).join(file).exists(),
    }
}

#[test]
fn every_relative_link_and_anchor_resolves() {
    let pages = BTreeMap::from_iter(pages());
    let all: Vec<_> = pages.iter().flat_map(|(path, text)| links(text).into_iter().map(move |it| (path, it))).collect();
    assert!(all.len() > 100, "only {} links were found", all.len());
    let broken: Vec<_> = all.iter().filter(|(path, link)| !resolves(&pages, path, link)).collect();
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn the_index_links_to_every_page_of_the_manual() {
    let (pages, index) = (BTreeMap::from_iter(pages()), Path::new("docs/README.md"));
    let mut listed: BTreeSet<_> = links(&pages[index]).iter().map(|link| destination(index, link)).collect();
    listed.insert(index.to_owned());
    let unlisted: Vec<_> = pages.keys().filter(|it| it.starts_with("docs") && !listed.contains(*it)).collect();
    assert!(unlisted.is_empty(), "{unlisted:#?}");
}

#[test]
fn pages_cited_by_messages_alerts_and_examples_exist() {
    let pages = BTreeMap::from_iter(pages());
    let shipped = ["src", "charts", "crds", "examples", "integrations", "schemas", "action.yml"].map(texts).concat();
    let mut cited = 0;
    for (file, text) in &shipped {
        let words = text.split(|c: char| !c.is_alphanumeric() && !"/._-#".contains(c));
        for word in words.filter(|it| it.starts_with("docs/")).map(|it| it.trim_end_matches('.')) {
            assert!(resolves(&pages, Path::new("README.md"), word), "{} cites {word}", file.display());
            cited += 1;
        }
    }
    assert!(cited >= 5, "only {cited} citations were found");
}
