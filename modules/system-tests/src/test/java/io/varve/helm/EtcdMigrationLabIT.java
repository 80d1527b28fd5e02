package io.varve.helm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves a stopped kube-apiserver from etcd to Varve, as docs/use/migrate-from-etcd.md says. */
@Tag("lab")
@Timeout(900)
final class EtcdMigrationLabIT {
  private static final Logger log = LoggerFactory.getLogger(EtcdMigrationLabIT.class);

  private static final String MAPS = ApiServer.path("moved", "ConfigMap");
  private static final List<String> LISTS =
      List.of(
          MAPS,
          ApiServer.path("moved", "Event"),
          ApiServer.path("", "Namespace"),
          "apis/rbac.authorization.k8s.io/v1/clusterroles");

  @TempDir private Path temp;

  @Test
  void apiServer_keepsItsObjects_andNoResourceVersionGoesBack() throws Exception {
    int port = FreePorts.find(1).getFirst();
    try (ApiServer api = new ApiServer(temp);
        ServerProcess varve =
            ServerProcess.start(
                temp,
                "varve",
                List.of("-Xmx256m"),
                "--spring.profiles.active=etcd",
                "--varve.etcd.port=" + port)) {
      api.start();
      createObjects(api);
      Map<String, Node> before = objects(api);
      long listed = version(api.send("GET", MAPS, "").object());
      long readInEtcd = version(api.send("GET", MAPS + "/map-1", "").object());
      api.stop();

      String printed = importInto(varve, api.etcdUrl());
      api.startOn("http://127.0.0.1:" + port);

      Map<String, Node> after = objects(api);
      log.info("{} objects, listed at {} in etcd; import: {}", before.size(), listed, printed);
      assertThat(after.keySet()).hasSizeGreaterThan(300).isEqualTo(before.keySet());
      after.forEach(
          (name, object) ->
              assertThat(object.json())
                  .as("%s, with its resourceVersion", name)
                  .isEqualTo(requireNonNull(before.get(name)).json()));
      assertThat(version(api.send("GET", MAPS, "").object())).isGreaterThan(listed);
      assertThat(watch(api, listed)).contains("\"code\":410", "\"reason\":\"Expired\"");
      assertThat(
              api.send(
                      "GET",
                      MAPS + "?limit=1&resourceVersionMatch=Exact&resourceVersion=" + listed,
                      "")
                  .status())
          .isEqualTo(410);
      assertWritable(api, readInEtcd);
    }
  }

  private static void createObjects(ApiServer api) {
    api.createNamespace("moved");
    for (int i = 0; i < 300; i++) {
      String value = "x".repeat(i == 0 ? 1_000_000 : i + 1);
      String map = "{metadata: {name: map-%s}, data: {key: %s}}".formatted(i, value);
      var _ = api.send("POST", MAPS, map).object();
    }
    var _ = api.send("PATCH", MAPS + "/map-1", "data: {key: changed}").object();
    var _ = api.send("DELETE", MAPS + "/map-2", "").object();
    String event = "{metadata: {name: leased}, involvedObject: {namespace: moved}}";
    var _ = api.send("POST", ApiServer.path("moved", "Event"), event).object();
  }

  private static Map<String, Node> objects(ApiServer api) {
    Map<String, Node> objects = new TreeMap<>();
    for (String path : LISTS) {
      for (Node item : api.send("GET", path, "").object().at("items").items()) {
        objects.put(path + "/" + item.at("metadata", "name").text(), item);
      }
    }
    return objects;
  }

  private static long version(Node object) {
    return Long.parseLong(object.at("metadata", "resourceVersion").text());
  }

  private static String importInto(ServerProcess varve, String etcd) throws IOException {
    List<String> command = new ArrayList<>(ServerProcess.command());
    command.addAll(List.of("import", "--from", "etcd", "--etcd-api", etcd));
    command.add("--url=http://127.0.0.1:" + varve.port());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue()).as(printed).isZero();
    return printed;
  }

  private static String watch(ApiServer api, long from) {
    return api.send("GET", MAPS + "?watch=true&timeoutSeconds=5&resourceVersion=" + from, "")
        .body();
  }

  /** A version that a client read in etcd is valid for one update, and a watch sees the update. */
  private static void assertWritable(ApiServer api, long readInEtcd) {
    String update = "{metadata: {name: map-1, resourceVersion: '%s'}, data: {key: %s}}";
    long listed = version(api.send("GET", MAPS, "").object());
    Node updated = api.send("PUT", MAPS + "/map-1", update.formatted(readInEtcd, "moved")).object();
    assertThat(version(updated)).isGreaterThan(listed);
    assertThat(api.send("PUT", MAPS + "/map-1", update.formatted(readInEtcd, "stale")).status())
        .isEqualTo(409);
    assertThat(watch(api, listed)).contains("MODIFIED", "\"key\":\"moved\"");
  }
}
