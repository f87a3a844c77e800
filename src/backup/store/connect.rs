//! Opens the object store that a URL names. Makes no request.

use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey, Checksum};
use object_store::azure::{AzureConfigKey, MicrosoftAzureBuilder};
use object_store::gcp::GoogleCloudStorageBuilder;
use object_store::path::Path;
use object_store::{ObjectStore, RetryConfig};
use url::Url;

use super::http::GuardedClient;
use super::keys::{self, Identity, KeyError};
use crate::registry::network::{LinkLocalError, reject_link_local};
use crate::registry::tls::TlsSettings;

#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    #[error("the URL must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or az://CONTAINER/PREFIX, without a user or query")]
    Url,
    #[error("the endpoint must be an http:// or https:// URL without a user or query")]
    Endpoint,
    #[error("the region must consist of letters, digits and hyphens")]
    Region,
    #[error(transparent)]
    LinkLocal(#[from] LinkLocalError),
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error("set the variable AZURE_STORAGE_ACCOUNT_NAME to the name of the container's storage account")]
    AzureAccount,
    /// The library's message may quote a key, so it is left out for a Secret.
    #[error("the store's credentials or settings are not valid{}", .0.as_ref().map(|why| format!(": {why}")).unwrap_or_default())]
    Settings(Option<String>),
}

pub struct Address<'a> {
    pub url: &'a str,
    pub endpoint: Option<&'a str>,
    pub region: Option<&'a str>,
}

pub struct OpenedStore {
    pub store: Arc<dyn ObjectStore>,
    /// The URL of the bucket, without a slash at the end.
    pub root: String,
    pub path: Path,
    /// The same store, with a checksum on each upload. Object Lock demands one, and some other stores reject it.
    pub with_checksums: Option<Arc<dyn ObjectStore>>,
    /// What to do about a failed request, if no keys are set.
    pub advice: Option<&'static str>,
}

impl OpenedStore {
    pub fn new(store: Arc<dyn ObjectStore>, root: String, path: Path) -> OpenedStore {
        OpenedStore { store, root, path, with_checksums: None, advice: None }
    }
}

pub fn connect(
    address: &Address<'_>,
    identity: &Identity,
    allows_link_local: bool,
) -> Result<OpenedStore, ConnectError> {
    let url = plain_url(address.url).ok_or(ConnectError::Url)?;
    let bucket = url.host_str().filter(|name| is_name(name)).ok_or(ConnectError::Url)?;
    let path = Path::from_url_path(url.path()).map_err(|_| ConnectError::Url)?;
    let endpoint = address.endpoint.map(|endpoint| checked_endpoint(endpoint, allows_link_local)).transpose()?;
    if !address.region.is_none_or(is_name) {
        return Err(ConnectError::Region);
    }
    let names = match url.scheme() {
        "s3" => keys::S3,
        "gs" => keys::GOOGLE,
        "az" => keys::AZURE,
        _ => return Err(ConnectError::Url),
    };
    let invalid = |why: String| match identity.misplaced_key(&why) {
        Some(error) => error.into(),
        None => ConnectError::Settings(identity.is_own().then_some(why)),
    };
    let tls = TlsSettings { ca: identity.certificates(url.scheme())?, ..TlsSettings::default() };
    // The metadata service of a cloud is at a link-local address.
    let http =
        GuardedClient::new(&tls, allows_link_local || identity.is_own()).map_err(|error| invalid(error.to_string()))?;
    let retry = RetryConfig { max_retries: 2, retry_timeout: Duration::from_secs(30), ..RetryConfig::default() };
    let bucket = Bucket {
        name: bucket,
        endpoint,
        options: identity.options(&names)?,
        reads_environment: identity.is_own(),
        http,
        retry,
    };

    let (store, with_checksums) = match url.scheme() {
        "s3" => {
            let builder = bucket.s3(address.region);
            (
                builder.clone().build().map(shared),
                builder.with_checksum_algorithm(Checksum::SHA256).build().map(shared).ok(),
            )
        }
        "gs" => (bucket.google().build().map(shared), None),
        _ => (bucket.azure()?.build().map(shared), None),
    };
    let store = store.map_err(|error| invalid(error.to_string()))?;
    let root = format!("{}://{}", url.scheme(), bucket.name);
    Ok(OpenedStore { store, root, path, with_checksums, advice: identity.advice(&names) })
}

/// What the builder of each kind of store needs.
struct Bucket<'a> {
    name: &'a str,
    endpoint: Option<String>,
    options: Vec<(String, String)>,
    reads_environment: bool,
    http: GuardedClient,
    retry: RetryConfig,
}

impl Bucket<'_> {
    fn configure<Builder, Key: FromStr>(
        &self,
        builder: Builder,
        set: impl Fn(Builder, Key, String) -> Builder,
    ) -> Builder {
        let options = self.options.iter().filter_map(|(name, value)| Some((name.parse().ok()?, value.clone())));
        options.fold(builder, |builder, (key, value)| set(builder, key, value))
    }

    fn s3(&self, region: Option<&str>) -> AmazonS3Builder {
        let builder = if self.reads_environment { AmazonS3Builder::from_env() } else { AmazonS3Builder::new() };
        let mut builder = self.configure(builder, AmazonS3Builder::with_config);
        if let Some(endpoint) = &self.endpoint {
            // This key outranks both variables that name an endpoint.
            builder = builder.with_config(AmazonS3ConfigKey::S3Endpoint, endpoint);
        }
        builder = region.into_iter().fold(builder, AmazonS3Builder::with_region);
        // Not every store has the request that deletes several objects.
        builder = builder.with_disable_bulk_delete(true);
        builder.with_bucket_name(self.name).with_retry(self.retry.clone()).with_http_connector(self.http.clone())
    }

    fn google(&self) -> GoogleCloudStorageBuilder {
        let builder = if self.reads_environment {
            GoogleCloudStorageBuilder::from_env()
        } else {
            GoogleCloudStorageBuilder::new()
        };
        let builder = self.configure(builder, GoogleCloudStorageBuilder::with_config);
        let builder = self.endpoint.as_deref().into_iter().fold(builder, GoogleCloudStorageBuilder::with_base_url);
        builder.with_bucket_name(self.name).with_retry(self.retry.clone()).with_http_connector(self.http.clone())
    }

    fn azure(&self) -> Result<MicrosoftAzureBuilder, ConnectError> {
        let builder =
            if self.reads_environment { MicrosoftAzureBuilder::from_env() } else { MicrosoftAzureBuilder::new() };
        let builder = self.configure(builder, MicrosoftAzureBuilder::with_config);
        let uses_emulator =
            builder.get_config_value(&AzureConfigKey::UseEmulator).is_some_and(|value| value != "false");
        if builder.get_config_value(&AzureConfigKey::AccountName).is_none() && !uses_emulator {
            return Err(ConnectError::AzureAccount);
        }
        let builder = self.endpoint.clone().into_iter().fold(builder, MicrosoftAzureBuilder::with_endpoint);
        Ok(builder.with_container_name(self.name).with_retry(self.retry.clone()).with_http_connector(self.http.clone()))
    }
}

fn shared(store: impl ObjectStore) -> Arc<dyn ObjectStore> {
    Arc::new(store)
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
}

fn plain_url(text: &str) -> Option<Url> {
    let url = Url::parse(text).ok()?;
    let is_plain =
        url.username().is_empty() && url.password().is_none() && url.query().is_none() && url.fragment().is_none();
    is_plain.then_some(url)
}

fn checked_endpoint(text: &str, allows_link_local: bool) -> Result<String, ConnectError> {
    let is_http = |url: &Url| matches!(url.scheme(), "http" | "https") && url.as_str().parse::<http::Uri>().is_ok();
    let url = plain_url(text).filter(is_http).ok_or(ConnectError::Endpoint)?;
    if !allows_link_local {
        reject_link_local(&url)?;
    }
    Ok(url.as_str().trim_end_matches('/').to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const S3_KEYS: &[&str] = &["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];

    /// The library would otherwise ask the metadata service, although the Secret has keys.
    #[test]
    fn the_library_knows_every_key() {
        fn knows<Key: FromStr>(names: keys::CredentialKeys) -> bool {
            names.required.iter().chain(names.optional).all(|name| name.to_ascii_lowercase().parse::<Key>().is_ok())
        }
        assert!(knows::<AmazonS3ConfigKey>(keys::S3) && knows::<AzureConfigKey>(keys::AZURE));
        assert!(knows::<object_store::gcp::GoogleConfigKey>(keys::GOOGLE));
    }

    /// No case sends a request.
    #[rstest::rstest]
    #[case::s3("s3://backups/prod", None, S3_KEYS, None)]
    #[case::azure("az://backups", None, &["AZURE_STORAGE_ACCOUNT_NAME", "AZURE_STORAGE_ACCOUNT_KEY"], None)]
    #[case::s3_without_keys("s3://backups", None, &[], Some("lacks the key AWS_ACCESS_KEY_ID"))]
    #[case::gcs_without_keys("gs://backups", None, S3_KEYS, Some("lacks the key GOOGLE_SERVICE_ACCOUNT_KEY"))]
    #[case::azure_without_keys("az://backups", None, S3_KEYS, Some("lacks the key AZURE_STORAGE_ACCOUNT_NAME"))]
    #[case::invalid_key_is_not_quoted("gs://backups", None, &["GOOGLE_SERVICE_ACCOUNT_KEY"], Some("are not valid"))]
    #[case::file("file:///etc", None, S3_KEYS, Some("must be s3://"))]
    #[case::password_in_url("s3://user:canary12@backups", None, S3_KEYS, Some("without a user"))]
    #[case::endpoint_without_scheme("s3://backups", Some("minio:9000"), S3_KEYS, Some("the endpoint must be"))]
    #[case::link_local_endpoint("s3://backups", Some("http://169.254.1.2"), S3_KEYS, Some("link-local"))]
    fn a_secret_never_falls_back_to_the_identity_of_the_process(
        #[case] url: &str,
        #[case] endpoint: Option<&str>,
        #[case] keys: &[&str],
        #[case] expected: Option<&str>,
    ) {
        let identity = Identity::Keys(keys.iter().map(|key| ((*key).to_owned(), "canary12".to_owned())).collect());
        let error =
            connect(&Address { url, endpoint, region: None }, &identity, false).err().map(|error| error.to_string());
        assert_eq!(error.is_some(), expected.is_some(), "{error:?}");
        let message = error.unwrap_or_default();
        assert!(message.contains(expected.unwrap_or_default()) && !message.contains("canary"), "{message}");
    }
}
