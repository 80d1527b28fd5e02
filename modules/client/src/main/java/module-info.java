/** The Java client of Varve. Start with {@link io.varve.client.VarveClient}. */
// Apache HttpClient has module names, but no descriptors. The starter is built after this module.
@SuppressWarnings({"requires-automatic", "module"})
module io.varve.client {
  requires transitive org.jspecify;
  requires transitive tools.jackson.databind;
  requires static transitive com.google.errorprone.annotations;
  requires org.apache.httpcomponents.client5.httpclient5;
  requires org.apache.httpcomponents.core5.httpcore5;
  // HttpClient logs with SLF4J, and cannot declare that itself.
  requires org.slf4j;

  exports io.varve.client;
  exports io.varve.client.admin;
  exports io.varve.client.bulk;
  exports io.varve.client.history;
  exports io.varve.client.internal to
      io.varve.spring;
  exports io.varve.client.lock;
  exports io.varve.client.queue;
  exports io.varve.client.report;
  exports io.varve.client.watch;
}
