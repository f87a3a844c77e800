//! Reads every version of a registry that may be in use, and proves that none was missed.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};

use crate::registry::RegistryError;
use crate::registry::archive::apicurio::{ArtifactVersion, DEFAULT_GROUP};
use crate::registry::archive::model::{ArchivedVersion, GLOBAL, VersionKey, digest, id_space, matches_any};
use crate::registry::archive::reader::{ListedVersion, MAX_VERSIONS, PAGE, Reader};
use crate::registry::products::ListMethod;
use crate::schema::{CanonicalForm, Subject};

/// The limit for the names and texts of all versions.
pub const MAX_BYTES: usize = 384 << 20;

const ATTEMPTS: usize = 4;
const PAUSE: Duration = Duration::from_millis(500);

#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    #[error(transparent)]
    Registry(#[from] RegistryError),
    #[error("the registry is still loading its schemas; try again once it is ready")]
    Loading,
    #[error(
        "the registry's lists of versions differed in each of {ATTEMPTS} reads; try again when nothing is being deleted"
    )]
    Unstable,
    #[error(
        "the registry lists subject {0:?} but not all of its versions; check whether a proxy or quota cuts the list"
    )]
    Cut(String),
    #[error(
        "{referrer} references {missing}, which the registry does not return; restore it if it was lost, or check this account's permissions, and on Apicurio the reference's group"
    )]
    MissingReference { referrer: VersionKey, missing: VersionKey },
    #[error("the registry has more than {MAX_VERSIONS} versions or {} MiB of schemas, which is the limit of one backup", MAX_BYTES >> 20)]
    TooLarge,
    #[error(
        "subject {subject:?} has the version {version:?}, and only numbers can be backed up; use Apicurio's own export"
    )]
    NamedVersion { subject: String, version: String },
    #[error("Apicurio's legacy id mode is not supported; use Apicurio's own export and import")]
    LegacyIds,
    #[error(
        "Apicurio's native API /apis/registry/v3 was not found; backups and restores need Apicurio 3, and a URL that also reaches that path"
    )]
    NoNativeApi,
    #[error(
        "Apicurio also has schemas in the group {0:?}; select one group with the header X-Registry-GroupId, such as default"
    )]
    OtherGroup(String),
}

/// Receives the number of steps that are done, and their total as far as it is known.
pub type Progress<'a> = &'a (dyn Fn(usize, usize) + Sync);

/// What to read, and how fast.
#[derive(Clone, Copy)]
pub struct Scan<'a> {
    pub reader: &'a Reader,
    /// Only the subjects that match, and what they reference.
    pub only: Option<&'a [String]>,
    /// The number of concurrent requests.
    pub lanes: usize,
    pub progress: Progress<'a>,
}

/// The versions that were read, without their texts.
#[derive(Default)]
pub struct Inventory {
    /// A digest of each version, by subject and number.
    pub subjects: BTreeMap<String, BTreeMap<i64, u128>>,
    pub count: usize,
    /// The highest id of each context, by its scope.
    pub highest_ids: BTreeMap<String, i64>,
    /// For a part of an Apicurio: the highest global id of all subjects.
    pub highest_global_id: Option<i64>,
    pub has_guids: bool,
    /// The referenced versions that do not exist. Each has one referrer, and a live one if there is one.
    pub dangling: BTreeMap<VersionKey, Referrer>,
    /// The versions in Apicurio that an interrupted restore has created, and not soft-deleted yet.
    pub awaiting_deletion: BTreeSet<VersionKey>,
    /// A group of Apicurio that has schemas, but was not read.
    pub other_group: Option<String>,
    /// The versions of each id, with the digests of their contents. Empty unless they can differ.
    pub holders: BTreeMap<i64, BTreeMap<VersionKey, u128>>,
    bytes: usize,
}

pub struct Referrer {
    pub key: VersionKey,
    pub is_deleted: bool,
}

impl Inventory {
    fn contains(&self, key: &VersionKey) -> bool {
        self.subjects.get(&key.subject).is_some_and(|versions| versions.contains_key(&key.version))
    }
}

/// Passes each version to a new sink once. Starts again with another sink if the registry changed meanwhile.
pub async fn read<S: Default + Extend<ArchivedVersion>>(scan: Scan<'_>) -> Result<(S, Inventory), ReadError> {
    read_into(scan, S::default).await
}

/// Like [`read`], with a function that makes each sink.
pub async fn read_into<S: Extend<ArchivedVersion>>(
    scan: Scan<'_>,
    sink: impl Fn() -> S,
) -> Result<(S, Inventory), ReadError> {
    let mut attempts = 0;
    loop {
        let mut pass = VersionScan { scan, sink: sink(), inventory: Inventory::default() };
        attempts += 1;
        match pass.read().await {
            Ok(()) => return Ok((pass.sink, pass.inventory)),
            Err(ReadError::Unstable | ReadError::Cut(_)) if attempts < ATTEMPTS => tokio::time::sleep(PAUSE).await,
            Err(error) => return Err(error),
        }
    }
}

struct VersionScan<'a, S> {
    scan: Scan<'a>,
    sink: S,
    inventory: Inventory,
}

impl<S: Extend<ArchivedVersion>> VersionScan<'_, S> {
    async fn read(&mut self) -> Result<(), ReadError> {
        let reader = self.scan.reader;
        self.expect_ready().await?;
        if reader.dialect().has_native_api() {
            return self.read_apicurio().await;
        }
        // Read before the versions, so that a subject that is created meanwhile does not look like a cut list.
        let mut subjects = reader.subjects().await?;
        subjects.retain(|subject| self.is_selected(subject));
        let is_listed = match reader.dialect().listing.method {
            _ if self.scan.only.is_some() => false,
            ListMethod::BySubject | ListMethod::Native => false,
            ListMethod::Whole => self.read_whole_list().await?,
            ListMethod::Pages => self.read_pages().await?,
        };
        if is_listed {
            self.expect_complete(subjects).await?;
        } else {
            self.read_subjects(subjects).await?;
        }
        self.read_references().await?;
        self.expect_ready().await
    }

    async fn expect_ready(&mut self) -> Result<(), ReadError> {
        if self.scan.reader.is_loading().await? { Err(ReadError::Loading) } else { Ok(()) }
    }

    fn is_selected(&self, subject: &str) -> bool {
        self.scan.only.is_none_or(|patterns| matches_any(patterns, subject))
    }

    fn add(&mut self, version: ArchivedVersion) -> Result<(), ReadError> {
        let (inventory, key) = (&mut self.inventory, version.key());
        if inventory.contains(&key) {
            return Ok(());
        }
        inventory.count += 1;
        inventory.bytes += version.subject.len() + version.schema.len();
        if inventory.count > MAX_VERSIONS || inventory.bytes > MAX_BYTES {
            return Err(ReadError::TooLarge);
        }
        inventory.dangling.remove(&key);
        for referenced in version.referenced() {
            let has_referrer = inventory.dangling.get(&referenced).is_some_and(|known| !known.is_deleted);
            if !inventory.contains(&referenced) && !has_referrer {
                inventory.dangling.insert(referenced, Referrer { key: key.clone(), is_deleted: version.deleted });
            }
        }
        let context = id_space(&version.subject, self.scan.reader.has_contexts());
        let highest = inventory.highest_ids.entry(context.to_owned()).or_default();
        *highest = version.id.max(*highest);
        if self.scan.reader.dialect().listing.ids_may_be_ambiguous {
            inventory.holders.entry(version.id).or_default().insert(key.clone(), version.content_digest());
        }
        inventory.has_guids |= version.guid.is_some();
        inventory.subjects.entry(key.subject).or_default().insert(key.version, digest(&version));
        (self.scan.progress)(inventory.count, 0);
        self.sink.extend([version]);
        Ok(())
    }

    /// Pages are no snapshot: a permanent delete shifts the later ones, which then skip versions. So the list is read
    /// twice, and the second read must have everything that the first had. Returns false if there is no such list.
    async fn read_pages(&mut self) -> Result<bool, ReadError> {
        let identity =
            |listed: &ListedVersion| digest(&(&listed.version.subject, listed.version.version, listed.version.id));
        let mut expected = HashSet::new();
        let mut pages = Pages::new(self.scan.reader);
        while let Some(page) = pages.next().await? {
            let known = expected.len();
            expected.extend(page.iter().map(identity));
            // A registry that ignores the offset repeats its list.
            if expected.len() == known {
                break;
            }
        }
        if !pages.exist {
            return Ok(false);
        }
        let mut pages = Pages::new(self.scan.reader);
        while let Some(page) = pages.next().await? {
            let known = self.inventory.count;
            page.iter().for_each(|listed| _ = expected.remove(&identity(listed)));
            self.add_listed(page).await?;
            if self.inventory.count == known {
                break;
            }
        }
        if expected.is_empty() { Ok(true) } else { Err(ReadError::Unstable) }
    }

    /// Some releases invert `deleted`, so both values are tried.
    async fn read_whole_list(&mut self) -> Result<bool, ReadError> {
        let mut all = Vec::new();
        for deleted in [true, false] {
            match self.scan.reader.page(0, PAGE, deleted).await {
                Ok(Some(listed)) => all.extend(listed),
                Ok(None) | Err(RegistryError::ReplyTooLarge { .. }) => return Ok(false),
                Err(error) => return Err(error.into()),
            }
        }
        self.add_listed(all).await.map(|()| true)
    }

    async fn add_listed(&mut self, page: Vec<ListedVersion>) -> Result<(), ReadError> {
        let unsure = page.iter().filter(|listed| !listed.is_deletion_known);
        let live = self.version_numbers(unsure.map(|listed| listed.version.subject.clone()).collect(), false).await?;
        for ListedVersion { mut version, .. } in page {
            if let Some(numbers) = live.get(&version.subject) {
                version.deleted = !numbers.contains(&version.version);
            }
            self.add(version)?;
        }
        Ok(())
    }

    /// A cut list lacks whole subjects, or the end of its last subject. Karapace also lists subjects without versions.
    async fn expect_complete(&mut self, mut subjects: BTreeSet<String>) -> Result<(), ReadError> {
        subjects.retain(|subject| !self.inventory.subjects.contains_key(subject));
        let mut last_of_context = BTreeMap::new();
        for subject in self.inventory.subjects.keys() {
            last_of_context.insert(id_space(subject, self.scan.reader.has_contexts()), subject.clone());
        }
        subjects.extend(last_of_context.into_values());
        for (subject, numbers) in self.version_numbers(subjects, true).await? {
            let Some(version) = numbers.last().copied() else { continue };
            let key = VersionKey { subject, version };
            // An alias lists the versions of another subject.
            if !self.inventory.contains(&key) && !self.is_alias(&key.subject).await? {
                return Err(ReadError::Cut(key.subject));
            }
        }
        Ok(())
    }

    async fn is_alias(&mut self, subject: &str) -> Result<bool, RegistryError> {
        Ok(self.scan.reader.settings(subject).await?.config.contains_key("alias"))
    }

    async fn version_numbers(
        &mut self,
        subjects: BTreeSet<String>,
        deleted: bool,
    ) -> Result<HashMap<String, BTreeSet<i64>>, RegistryError> {
        let reader = self.scan.reader;
        let addressable: Vec<_> = subjects.iter().filter_map(|name| Subject::parse(name).ok()).collect();
        let read = |subject: Subject| async move {
            Ok((subject.to_string(), reader.version_numbers(&subject, deleted).await?))
        };
        stream::iter(addressable).map(read).buffer_unordered(self.scan.lanes).try_collect().await
    }

    async fn read_subjects(&mut self, subjects: BTreeSet<String>) -> Result<(), ReadError> {
        let reader = self.scan.reader;
        let mut all = stream::iter(subjects).map(|name| read_subject(reader, name, None)).buffered(self.scan.lanes);
        while let Some(versions) = all.try_next().await? {
            versions.into_iter().try_for_each(|version| self.add(version))?;
        }
        Ok(())
    }

    /// Reads the referenced versions that were not selected, or are newer than their part of the list.
    async fn read_references(&mut self) -> Result<(), ReadError> {
        let mut tried = HashSet::new();
        while let Some(key) = self.inventory.dangling.keys().find(|key| !tried.contains(*key)).cloned() {
            // A part has a referenced subject whole, so that it keeps its latest version.
            let number = self.scan.only.is_none().then_some(key.version);
            for version in read_subject(self.scan.reader, key.subject.clone(), number).await? {
                self.add(version)?;
            }
            tried.insert(key);
        }
        Ok(())
    }

    async fn read_apicurio(&mut self) -> Result<(), ReadError> {
        let reader = self.scan.reader;
        let selected_group = reader.group()?;
        let group = selected_group.as_deref().unwrap_or(DEFAULT_GROUP);
        let (mut unread, mut probe) = (BTreeMap::new(), None);
        for native in list_artifact_versions(reader).await? {
            // A part must not leave the ids of the other subjects free. All groups share them.
            if self.scan.only.is_some() {
                let highest = self.inventory.highest_ids.entry(GLOBAL.to_owned()).or_default();
                *highest = native.content_id.max(*highest);
                self.inventory.highest_global_id = self.inventory.highest_global_id.max(Some(native.global_id));
            }
            // The Confluent API serves neither drafts nor other kinds of artifact.
            let schema_type = native.artifact_type.parse().ok().filter(|_| native.state != "DRAFT");
            let Some(schema_type) = schema_type else { continue };
            if native.group_id.as_deref().unwrap_or(DEFAULT_GROUP) != group {
                self.inventory.other_group = native.group_id.filter(|_| selected_group.is_none());
                continue;
            }
            let Ok(version) = native.version.parse() else {
                if !self.is_selected(&native.artifact_id) {
                    continue;
                }
                return Err(ReadError::NamedVersion { subject: native.artifact_id, version: native.version });
            };
            if native.awaits_deletion() {
                self.inventory.awaiting_deletion.insert(VersionKey { subject: native.artifact_id.clone(), version });
            }
            let (subject, id, deleted) = (native.artifact_id, native.content_id, native.state == "DISABLED");
            let global_id = Some(native.global_id);
            let outline =
                ArchivedVersion { subject, version, id, global_id, schema_type, deleted, ..ArchivedVersion::default() };
            if native.global_id != id {
                probe = Some(outline.clone());
            }
            unread.insert(outline.key(), outline);
        }
        if let Some(probe) = probe {
            expect_content_ids(reader, probe).await?;
        }
        let mut keys: Vec<_> = unread.keys().filter(|key| self.is_selected(&key.subject)).cloned().collect();
        loop {
            let outlines: Vec<_> = keys.iter().filter_map(|key| unread.remove(key)).collect();
            if outlines.is_empty() {
                return Ok(());
            }
            let mut all = stream::iter(outlines).map(|outline| reader.content(outline)).buffered(self.scan.lanes);
            while let Some(version) = all.try_next().await? {
                self.add(version.ok_or(ReadError::Unstable)?)?;
            }
            let referenced: HashSet<_> = self.inventory.dangling.keys().map(|key| &key.subject).collect();
            keys = unread.keys().filter(|key| referenced.contains(&key.subject)).cloned().collect();
        }
    }
}

/// The pages of `GET /schemas`. They get smaller if a response is too large.
struct Pages<'a> {
    reader: &'a Reader,
    offset: usize,
    limit: usize,
    /// False once the registry has answered that it has no such list.
    exist: bool,
}

impl<'a> Pages<'a> {
    fn new(reader: &'a Reader) -> Self {
        Pages { reader, offset: 0, limit: PAGE, exist: true }
    }

    /// A short page proves nothing, because a registry silently lowers the limit. Only an empty one ends the list.
    async fn next(&mut self) -> Result<Option<Vec<ListedVersion>>, ReadError> {
        loop {
            match self.reader.page(self.offset, self.limit, true).await {
                Err(RegistryError::ReplyTooLarge { .. }) if self.limit > 1 => self.limit = self.limit.div_ceil(4),
                Err(error) => return Err(error.into()),
                Ok(_) if self.offset > MAX_VERSIONS => return Err(ReadError::TooLarge),
                Ok(page) => {
                    self.exist = page.is_some();
                    self.offset += page.as_ref().map_or(0, Vec::len);
                    return Ok(page.filter(|page| !page.is_empty()));
                }
            }
        }
    }
}

/// The versions of one subject, or only the one with this number.
async fn read_subject(reader: &Reader, name: String, only: Option<i64>) -> Result<Vec<ArchivedVersion>, ReadError> {
    let Ok(subject) = Subject::parse(&name) else { return Err(ReadError::Cut(name)) };
    let mut numbers = reader.version_numbers(&subject, true).await?;
    numbers.retain(|number| only.is_none_or(|only| only == *number));
    let live = reader.version_numbers(&subject, false).await?;
    let (mut versions, mut bytes) = (Vec::new(), 0);
    for number in numbers {
        let version = reader.version(&subject, number).await?.ok_or(ReadError::Unstable)?;
        bytes += version.schema.len();
        if bytes > MAX_BYTES {
            return Err(ReadError::TooLarge);
        }
        versions.push(ArchivedVersion { deleted: !live.contains(&number), ..version });
    }
    Ok(versions)
}

/// Each page starts with the last version of the one before, which shows that no delete has shifted it.
async fn list_artifact_versions(reader: &Reader) -> Result<Vec<ArtifactVersion>, ReadError> {
    let mut all: Vec<ArtifactVersion> = Vec::new();
    loop {
        let last = all.pop();
        let page = reader.artifact_versions(all.len()).await?.ok_or(ReadError::NoNativeApi)?;
        if last.as_ref().is_some_and(|last| page.versions.first().map(|first| first.global_id) != Some(last.global_id))
        {
            return Err(ReadError::Unstable);
        }
        let has_news = page.versions.len() > usize::from(last.is_some());
        all.extend(page.versions);
        if all.len() >= page.count {
            return Ok(all);
        }
        if !has_news {
            return Err(ReadError::Unstable);
        }
        if all.len() > MAX_VERSIONS {
            return Err(ReadError::TooLarge);
        }
    }
}

/// Fails if clients get another schema for a content id. In legacy id mode, they use global ids.
async fn expect_content_ids(reader: &Reader, probe: ArchivedVersion) -> Result<(), ReadError> {
    let form = |version: &ArchivedVersion| CanonicalForm::read(version.schema_type, &version.schema).ok();
    let native = reader.content(probe).await?.ok_or(ReadError::Unstable)?;
    match reader.by_id(&native).await? {
        Some(served) if form(&served) == form(&native) => Ok(()),
        _ => Err(ReadError::LegacyIds),
    }
}
