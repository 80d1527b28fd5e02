package io.varve.backup;

import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.commons.io.IOUtils;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects below a path in an S3 bucket, with the AWS SDK's default chain of credentials. */
final class S3ObjectStore implements ObjectStore {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

  /** A socket has no timeout for writes, so an upload that is slower than this is aborted. */
  private static final long MIN_BYTES_PER_SECOND = 128 << 10;

  private static final int BAD_REQUEST = 400;
  private static final int PRECONDITION_FAILED = 412;
  private static final int NOT_IMPLEMENTED = 501;

  /**
   * The codes with which servers refuse a header that they do not know, in addition to status 501.
   */
  private static final Set<String> UNSUPPORTED =
      Set.of("InvalidArgument", "InvalidRequest", "NotImplemented", "UnsupportedHeader");

  /** With these pauses, a patient client repeats a request for half a minute. */
  private static final BackoffStrategy PATIENT_BACKOFF =
      BackoffStrategy.exponentialDelayWithoutJitter(Duration.ofMillis(250), Duration.ofSeconds(8));

  private static final int PATIENT_ATTEMPTS = 9;

  private final String url;
  private final String bucket;

  /** The prefix of all object keys, which is empty or ends with a slash. */
  private final String prefix;

  private final S3Client s3;

  /** False once the server has accepted an upload only without {@code If-None-Match}. */
  private volatile boolean takesConditions = true;

  /**
   * Creates a client, and sends no request.
   *
   * @param endpoint the server, or null for AWS
   * @param region null for the region of the environment, or else us-east-1
   * @param isPatient whether a request outlasts a short outage of the server
   */
  S3ObjectStore(
      String bucket,
      String path,
      @Nullable URI endpoint,
      @Nullable String region,
      boolean isPatient) {
    this.url = "s3://" + bucket + (path.isEmpty() ? "" : "/" + path);
    this.bucket = bucket;
    this.prefix = path.isEmpty() ? "" : path + "/";
    S3ClientBuilder client =
        S3Client.builder()
            .region(region == null ? defaultRegion() : Region.of(region))
            .httpClientBuilder(
                Apache5HttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(SILENCE_TIMEOUT))
            // Each upload names its checksum in a header. Not every server knows chunks and
            // trailers.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(options -> options.chunkedEncodingEnabled(false));
    if (isPatient) {
      client.overrideConfiguration(options -> options.retryStrategy(patientRetries()));
    }
    this.s3 =
        (endpoint == null
                ? client.crossRegionAccessEnabled(true)
                : client.endpointOverride(endpoint).forcePathStyle(true))
            .build();
  }

  private static RetryStrategy patientRetries() {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(PATIENT_ATTEMPTS)
        .backoffStrategy(PATIENT_BACKOFF)
        .throttlingBackoffStrategy(PATIENT_BACKOFF)
        .circuitBreakerEnabled(false)
        .build();
  }

  /**
   * Returns the region of the environment. The SDK's default chain is not used, because it would
   * also ask the instance metadata service, which takes seconds to fail.
   */
  private static Region defaultRegion() {
    return new AwsRegionProviderChain(
            new SystemSettingsRegionProvider(),
            new AwsProfileRegionProvider(),
            () -> Region.US_EAST_1)
        .getRegion();
  }

  @Override
  public List<String> directories() {
    var request = ListObjectsV2Request.builder().bucket(bucket).prefix(prefix).delimiter("/");
    return call(
        () ->
            s3.listObjectsV2Paginator(request.build()).commonPrefixes().stream()
                .map(found -> StringUtils.chop(found.prefix().substring(prefix.length())))
                .sorted()
                .toList());
  }

  @Override
  public SortedMap<String, Metadata> list(String directory, String after) {
    String start = prefix + directory + "/";
    var request =
        ListObjectsV2Request.builder()
            .bucket(bucket)
            .prefix(start)
            .startAfter(after.isEmpty() ? null : start + after)
            .build();
    return call(
        () -> {
          SortedMap<String, Metadata> objects = new TreeMap<>();
          for (S3Object found : s3.listObjectsV2Paginator(request).contents()) {
            String name = found.key().substring(start.length());
            if (name.compareTo(after) > 0) { // some servers ignore start-after
              objects.put(name, new Metadata(found.size(), found.lastModified()));
            }
          }
          return objects;
        });
  }

  @Override
  public void store(String path, Content content, boolean replaces) {
    String md5 = checkedMd5(path, content);
    boolean isConditional = !replaces && takesConditions;
    var _ =
        call(
            () -> {
              try {
                put(path, content, md5, isConditional);
              } catch (S3Exception e) {
                if (!isConditional || !isUnsupported(e)) {
                  throw e;
                }
                put(path, content, md5, false);
                takesConditions = false;
              }
              return path;
            });
  }

  /**
   * Returns the header {@code Content-MD5}, which is the only checksum of an upload that Amazon S3
   * with Object Lock, Google Cloud Storage and R2 all document. Throws if the content no longer has
   * its SHA-256, so that the server's check reaches back to that hash.
   */
  private static String checkedMd5(String path, Content content) {
    MessageDigest sha256 = Sha256.newDigest();
    try (InputStream bytes = new DigestInputStream(content.source().open(), sha256)) {
      String md5 = Md5Utils.md5AsBase64(bytes);
      if (!Sha256.of(sha256).equals(content.sha256())) {
        throw new IOException("The content of " + path + " has changed since it was hashed.");
      }
      return md5;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static StoreException unreadable(IOException e) {
    return StoreErrors.io("read a file for the backup", e.toString(), e);
  }

  private static boolean isUnsupported(S3Exception e) {
    return e.statusCode() == NOT_IMPLEMENTED
        || (e.statusCode() == BAD_REQUEST && UNSUPPORTED.contains(String.valueOf(codeOf(e))));
  }

  private static @Nullable String codeOf(AwsServiceException e) {
    return e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
  }

  private void put(String path, Content content, String md5, boolean onlyIfAbsent) {
    Duration timeout = SILENCE_TIMEOUT.plusSeconds(content.bytes() / MIN_BYTES_PER_SECOND);
    var request =
        PutObjectRequest.builder()
            .bucket(bucket)
            .key(prefix + path)
            .ifNoneMatch(onlyIfAbsent ? "*" : null)
            .contentMD5(md5)
            .overrideConfiguration(options -> options.apiCallAttemptTimeout(timeout))
            .build();
    // The SDK opens a stream for each attempt and for each signature, and closes only some.
    List<InputStream> opened = new ArrayList<>();
    ContentStreamProvider streams =
        () -> {
          try {
            opened.add(content.source().open());
            return opened.getLast();
          } catch (IOException e) {
            throw unreadable(e);
          }
        };
    var body =
        RequestBody.fromContentProvider(streams, content.bytes(), "application/octet-stream");
    try {
      var _ = s3.putObject(request, body);
    } catch (S3Exception e) {
      if (e.statusCode() != PRECONDITION_FAILED) {
        throw e;
      }
    } finally {
      opened.forEach(IOUtils::closeQuietly); // they were only read
    }
  }

  @Override
  public <T> T read(String path, Reader<T> reader) {
    return call(
        () -> {
          try {
            return s3.getObject(
                request -> request.bucket(bucket).key(prefix + path),
                (_, content) -> {
                  try {
                    T result = reader.read(content);
                    if (content.read() >= 0) {
                      content.abort(); // closing would download the rest
                    }
                    return result;
                  } catch (IOException e) {
                    throw RetryableException.create(e.toString(), e);
                  }
                });
          } catch (NoSuchKeyException _) {
            throw BackupErrors.damaged(path, "is missing");
          } catch (InvalidObjectStateException _) {
            throw BackupErrors.damaged(
                path, "is archived, and must be restored in the bucket before it can be read");
          }
        });
  }

  @Override
  public void delete(String path) {
    var _ =
        call(
            () -> {
              try {
                var _ = s3.deleteObject(request -> request.bucket(bucket).key(prefix + path));
              } catch (AwsServiceException e) {
                // Amazon S3 responds to a missing object with 204, Google Cloud Storage with 404.
                if (!"NoSuchKey".equals(codeOf(e))) {
                  throw e;
                }
              }
              return path;
            });
  }

  /**
   * Runs a request and translates its errors. The translated errors have no cause, because a
   * server's message may repeat the headers of the request.
   */
  private <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (AwsServiceException e) {
      throw BackupErrors.unavailable(
          url,
          "The server responded with %s (%s). %s"
              .formatted(e.statusCode(), codeOf(e), remedy(e.statusCode())));
    } catch (SdkException | UncheckedIOException | IllegalStateException e) {
      StoreException ours = ExceptionUtils.throwableOfType(e, StoreException.class);
      throw ours != null
          ? ours
          : BackupErrors.unavailable(url, describe(ExceptionUtils.getRootCause(e)));
    }
  }

  private static String describe(Throwable failure) {
    if (failure instanceof SdkClientException
        && String.valueOf(failure.getMessage()).contains("credentials")) {
      return "There are no credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, give the"
          + " process a role, or renew the sign-in of AWS_PROFILE with aws sso login.";
    }
    // The message of an invalid header, such as a key with a line break, would quote it.
    String what =
        failure instanceof IOException ? failure.toString() : failure.getClass().getSimpleName();
    return "The request failed with %s. Check varve.backup.endpoint, the network and the server."
        .formatted(what);
  }

  private String remedy(int status) {
    return switch (status) {
      case 401, 403 ->
          "Check the credentials, and that they may list, get, put and delete objects there.";
      case 404 -> "Create the bucket " + bucket + ", or correct the URL.";
      case 301, 307, 400 -> "Check varve.backup.region, varve.backup.endpoint and the credentials.";
      default -> "Check the health and the free space of the server.";
    };
  }

  @Override
  public void close() {
    s3.close();
  }
}
