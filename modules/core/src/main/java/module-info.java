/** Varve as a library. Start with {@link io.varve.embedded.Varve}. */
@SuppressWarnings("requires-automatic") // RocksDB has no module descriptor
module io.varve.core {
  requires transitive org.jspecify;
  requires static transitive com.google.errorprone.annotations;
  requires jdk.management;
  requires org.slf4j;
  requires rocksdbjni;
  requires tools.jackson.databind;

  exports io.varve.embedded;
  exports io.varve.model.api;

  // Jackson reads and writes the manifests of checkpoints.
  opens io.varve.checkpoint to
      tools.jackson.databind;
}
