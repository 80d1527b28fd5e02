package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.security.AccessReloader;
import io.varve.security.CertificateMonitor;
import io.varve.security.TrustedIssuers;
import java.util.function.BooleanSupplier;

/**
 * Reports failed reloads of tokens, issuer keys and certificates, and when a certificate expires.
 */
public record SecurityMeters(
    AccessReloader tokens, TrustedIssuers issuers, CertificateMonitor certificates)
    implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    meters.counter(
        "varve.security.reload.failures",
        "Reloads of the token settings that failed",
        tokens::failures);
    failing(meters.tag("type", "tokens"), tokens::isFailing);
    failing(meters.tag("type", "issuer_keys"), issuers::isFailing);
    failing(meters.tag("type", "certificates"), certificates::isFailing);
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.certificate.expiry.timestamp",
        "Earliest expiry among the certificates that belong to private keys in"
            + " SSL bundles; 0 if there is none",
        certificates::firstExpirySeconds);
  }

  private static void failing(Meters ofType, BooleanSupplier isFailing) {
    ofType.flag(
        "varve.security.reload.failing", "1 if the last reload of this type failed", isFailing);
  }
}
