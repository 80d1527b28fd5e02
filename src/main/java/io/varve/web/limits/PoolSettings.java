package io.varve.web.limits;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.swagger.v3.oas.annotations.media.Schema;

@Schema(name = "Threads", description = "The sizes of the thread pools for long-running work.")
public record PoolSettings(
    @Schema(
            description =
                "Threads for scans, for streams, and for the JSON of large bodies and responses.",
            example = "2")
        int work,
    @Schema(
            description = "Threads for transactions that are large or contain a scan.",
            example = "2")
        int writes,
    @Schema(description = "Threads for maintenance jobs that an operator requests.", example = "4")
        int jobs,
    // Tasks of each pool that may wait for a thread. The limits of calls report it already.
    @JsonIgnore int waiting) {}
