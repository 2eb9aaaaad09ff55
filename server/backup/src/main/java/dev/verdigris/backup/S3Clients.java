package dev.verdigris.backup;

import dev.verdigris.component.HttpUrls;
import dev.verdigris.component.SslContexts;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/// Creates S3 clients. The host's AWS profiles and environment variables, which may be meant for
/// other programs, never select the endpoint, and supply credentials only if the configuration asks
/// for a role.
final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(60);

  private S3Clients() {}

  static S3Client create(BackupConfig.Bucket bucket) throws IOException {
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(SOCKET_TIMEOUT);
    Path caFile = bucket.caFile();
    if (caFile != null) {
      TrustManager[] trusted = readAuthorities(caFile);
      http.tlsTrustManagersProvider(() -> trusted);
    }
    return S3Client.builder()
        .region(Region.of(bucket.region()))
        .endpointOverride(endpoint(bucket))
        .forcePathStyle(bucket.addressing() == BackupConfig.Addressing.PATH)
        .dualstackEnabled(false)
        .fipsEnabled(false)
        .defaultsMode(DefaultsMode.LEGACY)
        .credentialsProvider(credentials(bucket))
        .httpClientBuilder(http)
        .overrideConfiguration(
            options -> options.defaultProfileFile(ProfileFile.aggregator().build()))
        // Other object stores do not support Amazon's newer checksums and encodings.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(options -> options.chunkedEncodingEnabled(false))
        .build();
  }

  private static TrustManager[] readAuthorities(Path file) throws IOException {
    try {
      return SslContexts.trustOnly(file);
    } catch (TlsException | IllegalArgumentException invalid) {
      throw new IOException("backup.s3.ca_file cannot be used: " + invalid.getMessage(), invalid);
    }
  }

  /// Always returns an endpoint, because the SDK would otherwise take one from `AWS_ENDPOINT_URL`.
  private static URI endpoint(BackupConfig.Bucket bucket) throws IOException {
    URI configured = bucket.endpoint();
    return configured != null
        ? HttpUrls.connectable(configured)
        : S3EndpointProvider.defaultProvider()
            .resolveEndpoint(parameters -> parameters.region(Region.of(bucket.region())))
            .join()
            .endpointUrl()
            .toUri();
  }

  private static AwsCredentialsProvider credentials(BackupConfig.Bucket bucket) {
    return switch (bucket.credentials()) {
      case KEY ->
          StaticCredentialsProvider.create(
              AwsBasicCredentials.create(bucket.accessKeyId(), bucket.secretAccessKey()));
      case ROLE ->
          AwsCredentialsProviderChain.of(
              WebIdentityTokenFileCredentialsProvider.create(),
              ContainerCredentialsProvider.create(),
              InstanceProfileCredentialsProvider.create());
    };
  }
}
