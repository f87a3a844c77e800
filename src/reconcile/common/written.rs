//! The last status that this process wrote, which may be newer than the watch cache.

/// The last written status and its resourceVersion.
#[derive(Clone, Debug, PartialEq)]
pub struct Written<S> {
    pub(crate) version: u64,
    pub(crate) status: S,
}

impl<S> Written<S> {
    pub fn status(&self) -> &S {
        &self.status
    }
}

/// The cached status, unless this process wrote a newer one.
pub fn newest<'a, S>(
    cached: Option<&'a S>,
    resource_version: Option<&str>,
    written: Option<&'a Written<S>>,
) -> Option<&'a S> {
    match written {
        Some(written) if number(resource_version) < written.version => Some(&written.status),
        _ => cached,
    }
}

/// Resource versions of one resource are ordered numbers (Kubernetes API concepts, resource versions).
pub fn number(version: Option<&str>) -> u64 {
    version.and_then(|version| version.parse().ok()).unwrap_or_default()
}
