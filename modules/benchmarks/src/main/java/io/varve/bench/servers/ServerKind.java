package io.varve.bench.servers;

/**
 * The programs that can be measured. Each has a shell script that becomes the server, with its data
 * in {@code $DATA} and listening on {@code $PORT}. Settings that it does not name are the defaults.
 */
enum ServerKind {
  VARVE(
      """
      exec %s --server.address=127.0.0.1 --server.port=$PORT --varve.data-dir="$DATA"
      """),
  /** It refuses to run as root. By default, it syncs every commit. */
  POSTGRESQL(
      """
      PATH=$(dirname "$(command -v %1$s)"):$PATH
      mkdir "$DATA"
      cd "$DATA"
      user=
      if [ "$(id -u)" = 0 ]; then
        chmod a+x ../.. ..
        chown 65534 .
        user='setpriv --reuid=65534 --regid=65534 --clear-groups'
      fi
      $user initdb --username=postgres --auth=trust --locale=C .
      exec $user %1$s -D . -h 127.0.0.1 -p $PORT -k ''
      """),
  VALKEY(
      """
      mkdir "$DATA"
      exec %s --bind 127.0.0.1 --port $PORT --dir "$DATA" \
        --appendonly yes --appendfsync always --save ''
      """),
  ETCD(
      """
      client=http://127.0.0.1:$PORT peer=http://127.0.0.1:$SECOND_PORT
      exec %s --data-dir "$DATA" --log-level error \
        --listen-client-urls $client --advertise-client-urls $client \
        --listen-peer-urls $peer --initial-advertise-peer-urls $peer --initial-cluster default=$peer
      """);

  private final String script;

  ServerKind(String script) {
    this.script = script;
  }

  /** Returns the script that starts the server with {@code command}. */
  String script(String command) {
    return script.formatted(command);
  }

  boolean canFormCluster() {
    return this == VARVE || this == ETCD;
  }

  /** Whether the server or its client has much Java code to compile, as jetcd has with gRPC. */
  boolean needsLongWarmup() {
    return this == VARVE || this == ETCD;
  }

  /** Whether the server runs on a JVM. */
  boolean isJava() {
    return this == VARVE;
  }
}
