package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the audit log.
 *
 * @param file file to which the audit log is written. By default, the audit log is written to
 *     standard output
 * @param maxTotalSize maximum total size of the rotated audit log files. Above this size, the
 *     oldest files are deleted
 */
@ConfigurationProperties("varve.audit")
public record AuditProperties(@Nullable Path file, @DefaultValue("1GB") DataSize maxTotalSize) {
  private static final long MAX_FILE_BYTES = 64 << 20;

  public AuditProperties {
    new ValueCheck("varve.audit").atLeast("max-total-size", maxTotalSize, "1MB");
  }

  /** Returns the size at which the file is rotated and compressed. */
  public long maxFileBytes() {
    return Math.min(MAX_FILE_BYTES, maxTotalSize.toBytes());
  }
}
