package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.AuthorCommands.Written;
import io.varve.client.VarveKey;
import io.varve.client.history.KeyVersion;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests for {@link AuthorCommands}. */
final class AuthorCommandsTest {
  @Test
  void blamed_firstKeyOfCommitPrunedMeanwhile_namesAuthorOfOtherKeys() {
    List<Written> keys =
        Stream.of("pruned", "kept").map(key -> new Written(VarveKey.of(key), 7)).toList();
    Optional<KeyVersion> version = Optional.of(new KeyVersion(7, null, Instant.EPOCH, "ops", null));

    assertThat(
            AuthorCommands.blamed(
                keys,
                new HashMap<>(),
                each -> version.filter(_ -> each.key().text().equals("kept"))))
        .map(row -> row.json().path("author").asString("none"))
        .containsExactly("none", "ops");
  }
}
