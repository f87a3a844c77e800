//! The events of a history, and their effect on the repository.

use serde_json::json;

use super::History;
use super::commands::entry;
use super::jobs::Incident;
use super::repository::{Texts, is_valid, text_of, with_field};

#[derive(Clone, Copy, Debug)]
pub enum Event {
    Edit,
    Release,
    /// Returns to the commit before.
    Revert,
    /// Returns one subject to its text before, which may be rejected.
    RevertOfASubject,
    /// The registry rejects it, and the next commit reverts it.
    RejectedRelease,
    PreRelease,
    LateTag,
    DeletedTag,
    UnpushedTag,
    MovedTag,
    UnmergedTag,
    SquashedHotfix,
    /// A fix of the first release.
    MergedHotfix,
    NewTopic,
    Override,
    Level,
    /// Another client registers a version, and git gets its field and a further one.
    ForeignVersion,
    /// Somebody runs `apply` on an edit of any commit, which is not deployed.
    Draft(DraftPlace),
    ApplyMain,
    PromoteTag,
    /// A pull request is merged, and this follows.
    PullRequest(Incident),
}

/// How far a draft has got.
#[derive(Clone, Copy, Debug)]
pub enum DraftPlace {
    WorkingTree,
    Commit,
    Branch,
    Tag,
}

/// After these, a run may be refused until a person takes over.
pub const CONFLICTS: &[Event] = {
    use Event::*;
    &[
        Edit,
        Release,
        Release,
        Release,
        RevertOfASubject,
        RevertOfASubject,
        MergedHotfix,
        MergedHotfix,
        Override,
        Override,
        Level,
        Level,
        ForeignVersion,
        Draft(DraftPlace::WorkingTree),
        Draft(DraftPlace::Branch),
        ApplyMain,
        ApplyMain,
        ApplyMain,
        ApplyMain,
        ApplyMain,
    ]
};

/// None of these needs a person.
pub const TAG_ACCIDENTS: &[Event] = {
    use Event::*;
    &[
        Edit,
        Release,
        Release,
        Release,
        Revert,
        Revert,
        RejectedRelease,
        PreRelease,
        LateTag,
        DeletedTag,
        UnpushedTag,
        MovedTag,
        UnmergedTag,
        SquashedHotfix,
        NewTopic,
        Draft(DraftPlace::Commit),
        Draft(DraftPlace::Tag),
        ApplyMain,
        ApplyMain,
        PromoteTag,
        PromoteTag,
    ]
};

impl History {
    pub fn optional_field(&mut self) -> String {
        format!("f{}:int=0", self.new_number())
    }

    fn required_field(&mut self) -> String {
        format!("f{}:int", self.new_number())
    }

    pub fn any_subject(&mut self, texts: &Texts) -> String {
        self.random.choice(texts.keys()).expect("a subject").clone()
    }

    /// The texts of a commit, with a further optional field in one of them.
    fn edited(&mut self, commit: usize) -> Texts {
        let texts = self.repository.texts(commit);
        let subject = self.any_subject(&texts);
        with_field(texts, &subject, &self.optional_field())
    }

    fn release_name(&mut self) -> String {
        format!("v1.{}", self.new_number())
    }

    fn commit_and_tag(&mut self, texts: Texts, name: String) {
        self.repository.commit_to_main(texts);
        self.repository.tag_commit(name, self.repository.head());
    }

    /// Every fourth commit gets a tag that is no release.
    fn commit_and_mostly_release(&mut self, texts: Texts) {
        let name = if self.random.u8(..4) > 0 { self.release_name() } else { format!("build{}", self.new_number()) };
        self.commit_and_tag(texts, name);
    }

    pub async fn play(&mut self, event: Event) {
        let (head, mut texts) = (self.repository.head(), self.repository.newest_texts());
        let any_commit = self.random.usize(..=head);
        let any_tag = self.random.choice(self.repository.pushed_tags.keys()).cloned();
        let (subject, name) = (self.any_subject(&texts), self.release_name());
        let field = self.optional_field();
        let edited = with_field(texts.clone(), &subject, &field);
        match event {
            Event::Edit => self.repository.commit_to_main(edited),
            Event::Release => self.commit_and_tag(edited, name),
            Event::Revert => {
                let before = self.repository.texts(head.saturating_sub(1));
                if is_valid(&before) {
                    self.repository.commit_to_main(before);
                }
            }
            Event::RevertOfASubject => {
                let mut earlier = self.repository.main.iter().rev().map(|commit| &commit.texts[&subject]);
                if let Some(fields) = earlier.find(|fields| **fields != texts[&subject]) {
                    texts.insert(subject, fields.clone());
                }
                self.commit_and_mostly_release(texts);
            }
            Event::RejectedRelease => {
                let rejected = with_field(texts.clone(), &subject, &self.required_field());
                self.commit_and_tag(rejected, name);
                self.repository.commit_to_main(texts);
            }
            Event::PreRelease => self.commit_and_tag(edited, name + ".0rc1"),
            Event::LateTag => self.repository.tag_commit(name, any_commit),
            Event::DeletedTag => {
                let Some(tag) = any_tag else { return };
                self.repository.git(&format!("push --quiet origin :refs/tags/{tag}"));
                self.repository.pushed_tags.remove(&tag);
                self.repository.unpushed_tags.insert(tag);
            }
            Event::UnpushedTag => {
                self.repository.commit_to_main(edited);
                self.repository.git(&format!("tag {name}"));
                self.repository.unpushed_tags.insert(name);
            }
            Event::MovedTag => {
                let Some(tag) = any_tag else { return };
                self.repository.tag_commit(tag, head);
            }
            Event::UnmergedTag => {
                let unmerged = self.edited(any_commit);
                self.repository.tag_beside_main(name, any_commit, unmerged);
            }
            Event::SquashedHotfix => {
                self.repository.tag_beside_main(name, head, edited.clone());
                self.repository.commit_to_main(edited);
            }
            Event::MergedHotfix => {
                let tag = format!("v0.{}", self.new_number());
                let fixed = with_field(self.repository.texts(0), &subject, &field);
                self.repository.tag_beside_main(tag.clone(), 0, fixed);
                self.repository.start_merge_of_tag(&tag);
                self.commit_and_mostly_release(edited);
            }
            Event::NewTopic => {
                let (first, fields) = texts.pop_first().expect("a subject");
                texts.insert(format!("{}{head}-value", &first[..1]), fields);
                self.repository.commit_to_main(texts);
            }
            Event::Override => {
                let broken = with_field(texts, &subject, &self.required_field());
                self.declare_override(subject, &broken).await;
                self.commit_and_mostly_release(broken);
            }
            Event::Level => {
                let level = &mut self.repository.project.level;
                *level = Some(if *level == Some("FULL") { "BACKWARD" } else { "FULL" });
                self.commit_and_mostly_release(edited);
            }
            Event::ForeignVersion => {
                let body = json!({"schema": text_of(&subject, &edited[&subject])});
                self.fake.behind("POST", &format!("/subjects/{subject}/versions"), body);
                let own = with_field(edited, &subject, &self.optional_field());
                self.commit_and_mostly_release(own);
            }
            Event::Draft(place) => {
                let draft = self.edited(any_commit);
                self.try_to_apply_a_draft(&draft, any_commit, place).await;
            }
            Event::ApplyMain => self.deploy(head).await,
            Event::PromoteTag => {
                let tag = any_tag.map(|name| &self.repository.pushed_tags[&name]);
                if let Some(tag) = tag.filter(|tag| tag.is_merged) {
                    self.deploy(tag.commit).await;
                }
            }
            Event::PullRequest(incident) => self.play_pull_request(incident).await,
        }
    }

    /// Declares the override that `check` prints for these texts.
    async fn declare_override(&mut self, subject: String, texts: &Texts) {
        self.repository.write(texts, self.repository.main.len());
        let report = self.repository.workspace.report("check --against-git HEAD").await;
        if let Some(block) = entry(&report, &subject)["override"]["block"].as_str() {
            self.repository.project.overrides.insert(subject, block[2..].replace("WHY THIS", "it"));
        }
    }
}
