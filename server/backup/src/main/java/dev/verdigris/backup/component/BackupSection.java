package dev.verdigris.backup.component;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HttpUrls;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.BackupConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The `[backup]` configuration section, which schedules automatic backups.
public final class BackupSection implements ComponentType<BackupConfig> {
  /// Request `{"Backups":"Unmanaged"}`: `{count, names}`: the backups at the destination that
  /// [no node will delete](recovery.md#retention-of-backups), with up to 1,000 names. Fails if
  /// listing them takes more than 5 s.
  public static final AdminRequest UNMANAGED = AdminRequest.named("Backups", "Unmanaged");

  /// Request `{"Backups":"Latest"}`: `{node, made_at, interval_secs}` of the newest scheduled
  /// backup in the cluster, or of one up to an hour older. Nothing if none is known.
  ///
  /// See [LatestBackup].
  public static final AdminRequest LATEST = AdminRequest.named("Backups", "Latest");

  private static final long YEAR_SECONDS = 31_536_000;

  /// `init` sets this. It is outside `[backup]`, because TOML would reject that section if a user
  /// appended it again.
  private static final Key<Path> DEFAULT_FOLDER =
      Key.of("db.default_backup_folder", Types.PATH)
          .reloadable()
          .describeDefault("none; `init` sets it")
          .describe(
              "Directory for the [default backups](../operations/backup.md#default-backups). It"
                  + " has no effect if `backup.folder` or `backup.s3` is set.");

  private static final Key<Path> FOLDER =
      Key.of("backup.folder", Types.PATH)
          .reloadable()
          .describeDefault("required unless `backup.s3` or `db.default_backup_folder`")
          .describe("Backup directory, which nodes may share. Created if necessary.");
  private static final Key<Duration> INTERVAL =
      Key.of("backup.interval_secs", Types.seconds(60, YEAR_SECONDS))
          .orElse(BackupConfig.INTERVAL)
          .reloadable()
          .describe(
              "Interval, at least 60. The first backup runs when the node has caught up, or"
                  + " when its newest is this old.");
  private static final Key<Long> KEEP =
      Key.of("backup.keep", Types.number(1, 10_000))
          .orElse((long) BackupConfig.KEEP)
          .reloadable()
          .describe(
              "Number of its own backups that each node"
                  + " [keeps](recovery.md#retention-of-backups).");

  private static final Key<String> BUCKET =
      Key.of("backup.s3.bucket", Types.TEXT)
          .reloadable()
          .describeDefault("required")
          .describe("An existing bucket.");
  private static final Key<String> PREFIX =
      Key.of("backup.s3.prefix", Types.TEXT)
          .orElse("")
          .reloadable()
          .describe("Object name prefix, such as `production/`. Nodes may share it.");
  private static final Key<URI> ENDPOINT =
      Key.of("backup.s3.endpoint", BackupSection::url)
          .reloadable()
          .describeDefault("Amazon S3")
          .describe("URL of an S3-compatible store.");
  private static final Key<Path> CA_FILE =
      Key.of("backup.s3.ca_file", Types.PATH)
          .reloadable()
          .describeDefault("the JVM's trust store")
          .describe("CA of the store's certificate, PEM or DER.");
  private static final Key<String> REGION =
      Key.of("backup.s3.region", Types.TEXT)
          .orElse("us-east-1")
          .reloadable()
          .describe("Region. Most other stores accept any.");
  private static final Key<String> ACCESS_KEY =
      Key.of("backup.s3.access_key_id", Types.TEXT)
          .reloadable()
          .describeDefault("required with `key`")
          .describe("Access key ID.");
  private static final Key<String> SECRET =
      Key.of("backup.s3.secret_access_key", Types.TEXT)
          .secret()
          .reloadable()
          .describeDefault("required with `key`")
          .describe("Secret access key.");

  private static final Key<BackupConfig.Addressing> ADDRESSING =
      Key.of("backup.s3.addressing", Types.choice(BackupConfig.Addressing.class))
          .reloadable()
          .describeDefault("`virtual` for Amazon S3, else `path`")
          .describe("Whether the bucket's name is part of the host name or of the path.");
  private static final Key<BackupConfig.Credentials> CREDENTIALS =
      Key.of("backup.s3.credentials", Types.choice(BackupConfig.Credentials.class))
          .orElse(BackupConfig.Credentials.KEY)
          .reloadable()
          .describe(
              "`key` uses only `access_key_id` and `secret_access_key`. `role` uses the IAM"
                  + " role of the Kubernetes pod, the container or the EC2 instance.");

  private static URI url(Setting setting) throws InvalidValueException {
    try {
      URI url = new URI(String.valueOf(setting.value()));
      if (HttpUrls.isValid(url)) {
        return url;
      }
    } catch (URISyntaxException _) {
      // Reported below.
    }
    throw new InvalidValueException(setting, "a URL, such as \"https://s3.example.com\"");
  }

  @Override
  public Class<BackupConfig> type() {
    return BackupConfig.class;
  }

  @Override
  public Component<BackupConfig> create(ComponentContext context, BackupConfig config) {
    return new BackupComponent(context, context.latestConfig(BackupConfig.class));
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        DEFAULT_FOLDER,
        FOLDER,
        INTERVAL,
        KEEP,
        BUCKET,
        PREFIX,
        ENDPOINT,
        CA_FILE,
        REGION,
        ADDRESSING,
        CREDENTIALS,
        ACCESS_KEY,
        SECRET);
  }

  @Override
  public void check(Values values) {
    if (values.has("backup.s3")) {
      values.require(BUCKET);
      if (values.get(CREDENTIALS) == BackupConfig.Credentials.KEY) {
        List.of(ACCESS_KEY, SECRET).forEach(values::require);
      } else if (values.isSet(ACCESS_KEY) || values.isSet(SECRET)) {
        values.reject(
            "backup.s3.credentials is \"role\", but an access key is also set; remove one of them");
      }
      if (values.isSet(FOLDER)) {
        values.reject("backup.folder and backup.s3 are both set; remove one of them");
      }
    } else if (values.has("backup")
        && (!values.isSet(DEFAULT_FOLDER) || !values.misspellings(FOLDER, "backup").isEmpty())) {
      values.require(FOLDER);
    }
  }

  @Override
  public BackupConfig read(Values values) {
    boolean isDefault =
        values.isSet(DEFAULT_FOLDER) && !values.isSet(FOLDER) && !values.isSet(BUCKET);
    return new BackupConfig(
        values.find(isDefault ? DEFAULT_FOLDER : FOLDER).orElse(null),
        values.find(BUCKET).map(name -> bucket(name, values)).orElse(null),
        values.get(INTERVAL),
        Math.toIntExact(values.get(KEEP)),
        isDefault);
  }

  private static BackupConfig.Bucket bucket(String name, Values values) {
    return new BackupConfig.Bucket(
        values.find(ENDPOINT).orElse(null),
        values.find(CA_FILE).orElse(null),
        values.get(REGION),
        name,
        values.get(PREFIX),
        values.find(ACCESS_KEY).orElse(""),
        values.find(SECRET).orElse(""),
        values
            .find(ADDRESSING)
            .orElse(BackupConfig.Bucket.defaultAddressing(values.find(ENDPOINT).orElse(null))),
        values.get(CREDENTIALS));
  }
}
