package io.varve.kubernetes;

import static io.varve.kubernetes.Document.GUIDE;
import static io.varve.kubernetes.Namespace.await;

import java.nio.file.Path;

/** SeaweedFS with one bucket, on the node of the cluster that the script {@code cluster} makes. */
final class BackupBucket implements AutoCloseable {
  static final String URL = "s3://backups/varve";
  static final String SECRET_KEY = "secret-of-the-lab";

  private static final String CREDENTIALS =
      "export AWS_ACCESS_KEY_ID=lab AWS_SECRET_ACCESS_KEY=" + SECRET_KEY + "\n";
  private static final String ENDPOINT = "http://10.250.0.1:8333";

  private final Command server;

  /** Starts the server with its files in {@code directory}, and waits for the bucket. */
  BackupBucket(Kubernetes kubernetes, Path directory) {
    server =
        kubernetes.start(
            """
            %s
            exec weed server -dir='%s' -ip=10.250.0.1 -s3 -master.telemetry=false \
              -master.volumeSizeLimitMB=64 -volume.max=100 -volume.preStopSeconds=0
            """
                .formatted(CREDENTIALS, directory));
    String createBucket =
        """
        curl --silent --fail --max-time 10 --request PUT %s/backups --aws-sigv4 aws:amz:us-east-1:s3 \
          --user lab:%s --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD'
        """
            .formatted(ENDPOINT, SECRET_KEY);
    await().until(() -> kubernetes.start(createBucket).succeeds());
  }

  /** Returns the command of the guide that creates the Secret with the credentials. */
  String createSecret() {
    return CREDENTIALS + GUIDE.block("backup-secret");
  }

  /** Returns the values of a release that is backed up here. */
  String values() {
    return "backup: {url: '%s', endpoint: '%s', region: us-east-1, existingSecret: varve-s3}\n"
        .formatted(URL, ENDPOINT);
  }

  @Override
  public void close() {
    server.close();
  }
}
