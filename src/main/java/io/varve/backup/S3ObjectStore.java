package io.varve.backup;

import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores objects below a path in an S3 bucket, with the AWS SDK's default chain of credentials. */
final class S3ObjectStore implements ObjectStore {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

  /** A socket has no timeout for writes, so an upload that is slower than this is given up. */
  private static final long MIN_BYTES_PER_SECOND = 128 << 10;

  private static final int PRECONDITION_FAILED = 412;

  private final String url;
  private final String bucket;

  /** Empty, or with a slash at its end. */
  private final String prefix;

  private final S3Client s3;

  /**
   * Creates a client, and sends no request.
   *
   * @param endpoint the server, or null for AWS
   * @param region null for that of the environment, or else us-east-1
   */
  S3ObjectStore(String bucket, String path, @Nullable URI endpoint, @Nullable String region) {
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
    this.s3 =
        (endpoint == null
                ? client.crossRegionAccessEnabled(true)
                : client.endpointOverride(endpoint).forcePathStyle(true))
            .build();
  }

  /**
   * The default chain would also ask the instance metadata service, which takes seconds to fail.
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
    return call(
        () ->
            s3
                .listObjectsV2Paginator(
                    request -> request.bucket(bucket).prefix(prefix).delimiter("/"))
                .commonPrefixes()
                .stream()
                .map(
                    found -> found.prefix().substring(prefix.length(), found.prefix().length() - 1))
                .sorted()
                .toList());
  }

  @Override
  public SortedMap<String, Long> list(String directory, String after) {
    String start = prefix + directory + "/";
    var request =
        ListObjectsV2Request.builder()
            .bucket(bucket)
            .prefix(start)
            .startAfter(after.isEmpty() ? null : start + after)
            .build();
    return call(
        () -> {
          SortedMap<String, Long> sizes = new TreeMap<>();
          for (S3Object found : s3.listObjectsV2Paginator(request).contents()) {
            sizes.put(found.key().substring(start.length()), found.size());
          }
          return sizes;
        });
  }

  @Override
  public void create(String path, Content content) {
    Duration timeout = SILENCE_TIMEOUT.plusSeconds(content.bytes() / MIN_BYTES_PER_SECOND);
    var request =
        PutObjectRequest.builder()
            .bucket(bucket)
            .key(prefix + path)
            .ifNoneMatch("*")
            .checksumSHA256(
                Base64.getEncoder().encodeToString(HexFormat.of().parseHex(content.sha256())))
            .overrideConfiguration(options -> options.apiCallAttemptTimeout(timeout))
            .build();
    try (Streams streams = new Streams(content.source())) {
      var body =
          RequestBody.fromContentProvider(
              streams::next, content.bytes(), "application/octet-stream");
      var _ = call(() -> putIfAbsent(request, body));
    }
  }

  private boolean putIfAbsent(PutObjectRequest request, RequestBody body) {
    try {
      var _ = s3.putObject(request, body);
      return true;
    } catch (S3Exception e) {
      if (e.statusCode() != PRECONDITION_FAILED) {
        throw e;
      }
      return false;
    }
  }

  /**
   * The streams of one upload. The SDK opens one for each attempt and signature, and closes only
   * some.
   */
  private static final class Streams implements AutoCloseable {
    private final Source source;
    private final List<InputStream> opened = new ArrayList<>();

    Streams(Source source) {
      this.source = source;
    }

    InputStream next() {
      try {
        opened.add(source.open());
        return opened.getLast();
      } catch (IOException e) {
        throw StoreErrors.io("read a file for the backup", e.toString(), e);
      }
    }

    @Override
    public void close() {
      for (InputStream stream : opened) {
        try {
          stream.close();
        } catch (IOException _) {
          // It was only read.
        }
      }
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
                    return reader.read(content);
                  } catch (IOException e) {
                    throw RetryableException.create(e.toString(), e);
                  }
                });
          } catch (NoSuchKeyException _) {
            throw BackupErrors.damaged(path, "is missing");
          }
        });
  }

  @Override
  public void delete(String path) {
    var _ = call(() -> s3.deleteObject(request -> request.bucket(bucket).key(prefix + path)));
  }

  /** The errors have no cause, because a server's message may repeat the headers of the request. */
  private <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (AwsServiceException e) {
      String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
      throw BackupErrors.unavailable(
          url,
          "The server responded with %s (%s). %s"
              .formatted(e.statusCode(), code, remedy(e.statusCode())));
    } catch (SdkException | UncheckedIOException | IllegalStateException e) {
      Throwable root = NestedExceptionUtils.getMostSpecificCause(e);
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof StoreException ours) {
          throw ours;
        }
      }
      throw BackupErrors.unavailable(url, describe(root));
    }
  }

  private static String describe(Throwable failure) {
    if (failure instanceof SdkClientException
        && String.valueOf(failure.getMessage()).contains("credentials")) {
      return "There are no credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give"
          + " the process a role.";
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
