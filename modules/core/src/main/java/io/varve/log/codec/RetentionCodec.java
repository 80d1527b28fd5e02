package io.varve.log.codec;

import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.history.Cutoff;
import io.varve.model.history.Hold;
import io.varve.model.history.PruneOrder;
import io.varve.model.history.RangeMap;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import io.varve.model.history.TagName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of the state of retention, in log records and in rows of {@code meta}. All fields are
 * those of {@link FieldWriter}; a setting is stored plus 1, and as 0 if it is not set.
 *
 * <pre>
 * state:       | keep-versions | keep-age in ms | max-history-bytes
 *              | list of rules: prefix, keep-versions, keep-age in ms
 *              | list of cutoffs: by age, by size | safe points | list of orders |
 * safe points: | list of: range, revision |
 * order:       | number | prefix | keys | keep-versions | cutoff | last revision that it evaluates |
 * keys:        | list of ranges |
 * tag:         | name | prefix | owner | bytes |
 * </pre>
 *
 * <p>Every method that decodes throws {@code STORAGE_CORRUPTED} for invalid bytes.
 */
public final class RetentionCodec {
  private RetentionCodec() {}

  public static byte[] encode(RetentionState state) {
    FieldWriter out = new FieldWriter();
    RetentionPolicy policy = state.policy();
    writeSettings(out, policy.keepVersions(), policy.keepAge());
    out.number(policy.maxHistoryBytes() == null ? 0 : policy.maxHistoryBytes() + 1);
    out.list(
        Objects.requireNonNullElse(policy.rules(), List.<RetentionPolicy.Rule>of()),
        rule -> writeSettings(out.key(rule.prefix()), rule.keepVersions(), rule.keepAge()));
    out.list(state.cutoffs(), cutoff -> out.number(cutoff.byAge()).number(cutoff.bySize()));
    write(out, state.safePoints());
    out.list(state.orders(), order -> write(out, order));
    return out.toBytes();
  }

  public static RetentionState decodeState(ByteBuffer bytes) {
    return FieldReader.read(
        "the state of retention",
        bytes,
        in ->
            new RetentionState(
                policy(in),
                in.list(() -> new Cutoff(in.number(), in.number())),
                safePoints(in),
                in.list(() -> order(in))));
  }

  private static RetentionPolicy policy(FieldReader in) {
    Integer keepVersions = keepVersions(in);
    Duration keepAge = keepAge(in);
    long maxBytes = in.number();
    List<RetentionPolicy.Rule> rules =
        in.list(
            () -> new RetentionPolicy.Rule(Key.wrap(in.bytes()), keepVersions(in), keepAge(in)));
    return new RetentionPolicy(
        keepVersions, keepAge, maxBytes == 0 ? null : maxBytes - 1, rules.isEmpty() ? null : rules);
  }

  private static void writeSettings(
      FieldWriter out, @Nullable Integer keepVersions, @Nullable Duration keepAge) {
    out.number(keepVersions == null ? 0 : keepVersions + 1L);
    out.number(keepAge == null ? 0 : keepAge.toMillis() + 1);
  }

  private static @Nullable Integer keepVersions(FieldReader in) {
    long stored = in.number();
    return stored == 0 ? null : Math.toIntExact(stored - 1);
  }

  private static @Nullable Duration keepAge(FieldReader in) {
    long stored = in.number();
    return stored == 0 ? null : Duration.ofMillis(stored - 1);
  }

  public static byte[] encode(SafePoints safePoints) {
    FieldWriter out = new FieldWriter();
    write(out, safePoints);
    return out.toBytes();
  }

  /** Decodes a row of safe points; a missing row means that there are no safe points. */
  public static SafePoints decodeSafePoints(byte @Nullable [] row) {
    return row == null
        ? SafePoints.NONE
        : FieldReader.read("the safe points", ByteBuffer.wrap(row), RetentionCodec::safePoints);
  }

  private static void write(FieldWriter out, SafePoints safePoints) {
    out.list(safePoints.byKey().parts(), part -> out.range(part.range()).number(part.value()));
  }

  private static SafePoints safePoints(FieldReader in) {
    List<RangeMap.Part<Long>> parts =
        in.list(() -> new RangeMap.Part<>(in.range(), new Revision(in.number()).value()));
    boolean isSorted =
        IntStream.range(1, parts.size())
            .allMatch(i -> parts.get(i).range().first().equals(parts.get(i - 1).range().end()));
    if (parts.isEmpty() || parts.getLast().range().end() != null || !isSorted) {
      throw new IllegalArgumentException("The safe points do not cover all keys.");
    }
    return SafePoints.NONE.raise(new SafePoints(new RangeMap<>(parts)));
  }

  public static void write(FieldWriter out, PruneOrder order) {
    out.number(order.number()).key(order.prefix()).list(order.keys().ranges(), out::range);
    out.number(order.keepVersions()).number(order.cutoff()).number(order.upTo());
  }

  public static PruneOrder order(FieldReader in) {
    return new PruneOrder(
        in.number(),
        in.key(),
        KeyRanges.of(in.list(in::range)),
        in.smallNumber(),
        in.number(),
        in.number());
  }

  /** Encodes the keys of a hold if it is partial, and then its tag if it has one. */
  public static byte[] encodeKeysAndTag(Hold hold) {
    FieldWriter out = new FieldWriter();
    if (hold.isPartial()) {
      out.list(hold.exactKeys().ranges(), out::range);
    }
    Hold.Tag tag = hold.tag();
    if (tag != null) {
      if (tag.hasCallerId()) {
        out.text("").text(tag.callerId()); // no name is empty
      }
      out.text(tag.name().text()).key(tag.prefix()).text(tag.owner()).number(tag.bytes());
    }
    return out.toBytes();
  }

  /** Reads a tag at the position of {@code bytes}. */
  public static Hold.Tag decodeTag(ByteBuffer bytes) {
    return FieldReader.read(
        "a tag",
        bytes,
        in -> {
          String first = in.text();
          String callerId = first.isEmpty() ? in.text() : null;
          var name = new TagName(callerId == null ? first : in.text());
          Key prefix = in.key();
          String owner = in.text();
          return new Hold.Tag(
              name, prefix, owner, callerId == null ? owner : callerId, in.number());
        });
  }

  /** Reads the keys of a partial hold at the position of {@code bytes}. */
  public static KeyRanges decodeKeys(ByteBuffer bytes) {
    return FieldReader.read("the keys of a hold", bytes, in -> KeyRanges.of(in.list(in::range)));
  }
}
