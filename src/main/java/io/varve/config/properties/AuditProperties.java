package io.varve.config.properties;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of the audit log.
 *
 * @param file file of the audit log; standard output by default
 * @param maxFileSize size at which the audit log file is rotated and compressed
 * @param maxTotalSize total size of rotated files, above which the oldest are deleted
 */
@Validated
@ConfigurationProperties("varve.audit")
public record AuditProperties(
    @Nullable Path file,
    @DefaultValue("64MB") @MinDataSize("1MB") DataSize maxFileSize,
    @DefaultValue("1GB") @MinDataSize("1MB") DataSize maxTotalSize) {}
