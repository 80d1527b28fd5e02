package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.txn.ops.Comparison;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.Operation;
import io.varve.web.http.ExpiryParser;
import io.varve.web.http.FieldValidation;
import io.varve.web.json.Bytes;
import io.varve.web.json.StreamedJsonReader;
import io.varve.web.limits.WebLimits;
import io.varve.web.openapi.Doc;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A transaction in one request, as clients write it. Fields that are left out are null. */
@Schema(description = "A transaction in one request: conditions, and two lists of operations.")
public record TxnRequest(
    @Doc("The conditions. An empty or missing list always holds.")
        @Nullable List<@Nullable CompareJson> compare,
    @Doc("The operations to run, in order, if all conditions hold.")
        @JsonDeserialize(as = OperationList.class)
        @Nullable List<@Nullable OperationJson> success,
    @Doc("The operations to run, in order, if a condition does not hold.")
        @JsonDeserialize(as = OperationList.class)
        @Nullable List<@Nullable OperationJson> failure,
    @Doc(
            "A label for the transaction. Other clients see the label when they conflict with this"
                + " transaction.")
        @Schema(maxLength = 128)
        @Nullable String label,
    @Doc("Returns the results, and writes nothing.") @Doc.Example("false") @Nullable Boolean dryRun)
    implements StreamedJsonReader.Streamable {
  boolean isDry() {
    return Boolean.TRUE.equals(dryRun);
  }

  @Schema(
      name = "Compare",
      description =
          "A condition. It has either a `key` with one of `exists`, `revision`, `value` and"
              + " `number`, or a `range` with one of `count` and `unchangedSince`, or a `fence`.",
      minProperties = 1,
      maxProperties = 2)
  record CompareJson(
      @Nullable Bytes key,
      @Doc("Holds if the key exists (`true`) or does not exist (`false`).")
          @Nullable Boolean exists,
      @Doc("Compares the revision that wrote the key; 0 if the key does not exist.")
          @Nullable NumberComparison revision,
      @Doc("Compares the value of the key as bytes, so `9` is above `100`.")
          @Nullable ValueComparison value,
      @Doc("Compares the value of the key as a decimal integer; 0 if the key does not exist.")
          @Nullable NumberComparison number,
      @Doc("The range of keys that the condition concerns.") @Nullable RangeJson range,
      @Doc("Compares the number of keys in the range.") @Nullable NumberComparison count,
      @Doc("Holds if no key in the range was put or deleted after this revision.")
          @Doc.Example("905")
          @Nullable Long unchangedSince,
      @Doc("Holds if the lock is held with this token.") StepJson.@Nullable Fence fence) {
    Condition toCondition(String field) {
      if (fence != null) {
        requireNone(
            field,
            "A fence takes no other field.",
            key,
            exists,
            revision,
            value,
            number,
            range,
            count,
            unchangedSince);
        return new Condition.Fenced(fence.toStep(field + ".fence"));
      }
      if (range != null) {
        requireOne(field, "count and unchangedSince", count, unchangedSince);
        requireNone(
            field, "A range requires count or unchangedSince.", exists, revision, value, number);
        requireNone(field, "Give key or range, not both.", key);
        KeyRange subject = range.toRange(field + ".range");
        return count != null
            ? count.toCount(field + ".count", subject)
            : new Condition.Unchanged(
                subject,
                FieldValidation.revision(
                    field + ".unchangedSince", Objects.requireNonNull(unchangedSince)));
      }
      requireNone(field, "These fields require a range, not a key.", count, unchangedSince);
      requireOne(field, "exists, revision, value and number", exists, revision, value, number);
      Key subject = keyOf(field, key);
      if (exists != null) {
        return new Condition.Exists(subject, exists);
      }
      if (number != null) {
        return number.toNumber(field + ".number", subject);
      }
      return revision != null
          ? revision.toRevision(field + ".revision", subject)
          : Objects.requireNonNull(value).toCondition(field + ".value", subject);
    }

    private static void requireNone(String field, String detail, @Nullable Object... given) {
      for (Object one : given) {
        if (one != null) {
          throw StoreErrors.malformed(field, detail);
        }
      }
    }
  }

  @Schema(
      description = "A comparison with a number. Exactly one operator must be set.",
      minProperties = 1,
      maxProperties = 1)
  record NumberComparison(
      @Doc("The number is equal to this.") @Doc.Example("905") @Nullable Long eq,
      @Doc("The number is not equal to this.") @Doc.Example("905") @Nullable Long ne,
      @Doc("The number is less than this.") @Doc.Example("905") @Nullable Long lt,
      @Doc("The number is at most this.") @Doc.Example("905") @Nullable Long le,
      @Doc("The number is greater than this.") @Doc.Example("905") @Nullable Long gt,
      @Doc("The number is at least this.") @Doc.Example("905") @Nullable Long ge) {
    private Operand<Long> operand(String field) {
      return Operand.of(field, Long.class, eq, ne, lt, le, gt, ge);
    }

    Condition toRevision(String field, Key key) {
      Operand<Long> operand = operand(field);
      return new Condition.OfRevision(key, operand.comparison(), operand.value());
    }

    Condition toNumber(String field, Key key) {
      Operand<Long> operand = operand(field);
      return new Condition.OfNumber(key, operand.comparison(), operand.value());
    }

    Condition toCount(String field, KeyRange range) {
      Operand<Long> operand = operand(field);
      if (operand.value() < 0 || operand.value() > Revision.MAX_VALUE) {
        throw StoreErrors.malformed(field, "A number of keys is 0 to 2^53 - 1.");
      }
      return new Condition.OfCount(range, operand.comparison(), operand.value());
    }
  }

  @Schema(
      description =
          "A comparison with a value, by unsigned bytes. Exactly one operator must be set.",
      minProperties = 1,
      maxProperties = 1)
  record ValueComparison(
      @Doc("The value is equal to this.") @Doc.Example("Ada") @Nullable Bytes eq,
      @Doc("The value is not equal to this.") @Doc.Example("Ada") @Nullable Bytes ne,
      @Doc("The value is less than this.") @Doc.Example("Ada") @Nullable Bytes lt,
      @Doc("The value is at most this.") @Doc.Example("Ada") @Nullable Bytes le,
      @Doc("The value is greater than this.") @Doc.Example("Ada") @Nullable Bytes gt,
      @Doc("The value is at least this.") @Doc.Example("Ada") @Nullable Bytes ge) {
    Condition toCondition(String field, Key key) {
      Operand<Bytes> operand = Operand.of(field, Bytes.class, eq, ne, lt, le, gt, ge);
      return new Condition.OfValue(key, operand.comparison(), operand.value().toValue(null));
    }
  }

  /** A comparison operator with the value to compare with. */
  private record Operand<T>(Comparison comparison, T value) {
    private static final List<Comparison> FIELDS =
        List.of(
            Comparison.EQ,
            Comparison.NE,
            Comparison.LT,
            Comparison.LE,
            Comparison.GT,
            Comparison.GE);

    /** Returns the one operand that is given, among those of the {@link #FIELDS}. */
    static <T> Operand<T> of(String field, Class<T> type, @Nullable Object... operands) {
      Object given = only(field, "eq, ne, lt, le, gt and ge", operands);
      return new Operand<>(FIELDS.get(Arrays.asList(operands).indexOf(given)), type.cast(given));
    }
  }

  @Schema(
      name = "Operation",
      description = "An operation. Exactly one field must be set.",
      minProperties = 1,
      maxProperties = 1)
  public record OperationJson(
      @Doc("Read a key.") @Nullable KeyJson get,
      @Doc("Write a key.") @Nullable PutJson put,
      @Doc("Delete a key.") @Nullable KeyJson delete,
      @Doc("Read a range.") @Nullable ScanJson scan,
      @Doc("Add to a decimal integer in UTF-8. A key that does not exist counts as 0.")
          @Nullable AddJson add,
      @Doc(
              "Add like `add`, but at the commit and without returning the sum, so that other"
                  + " writes of the key cause no conflict.")
          @Nullable IncrementJson increment,
      @Doc("Count the keys of a range.") @Nullable RangeJson count,
      @Doc("Read the first entries of a range and delete them.") @Nullable PopJson pop,
      @Doc("Delete all keys of a range.") @Nullable DeleteRangeJson deleteRange,
      @Doc("Change the expiry of a key.") @Nullable TouchJson touch,
      @Doc("Add a job to a queue.") StepJson.@Nullable Enqueue enqueue,
      @Doc("Remove a claimed job. If the claim has ended, nothing commits.")
          StepJson.@Nullable Acknowledge acknowledge,
      @Doc("Commit only while a lock is held with this token.") StepJson.@Nullable Fence fence) {
    /** Converts a list of operations, which may be missing. Errors call the list {@code name}. */
    public static List<Operation> toOperations(
        String name,
        @Nullable List<@Nullable OperationJson> list,
        WebLimits limits,
        InstantSource clock) {
      return convert(name, list, (one, field) -> one.toOperation(field, limits, clock));
    }

    Operation toOperation(String field, WebLimits limits, InstantSource clock) {
      Object given =
          only(
              field,
              "get, put, delete, scan, add, increment, count, pop, deleteRange, touch, enqueue,"
                  + " acknowledge and fence",
              get,
              put,
              delete,
              scan,
              add,
              increment,
              count,
              pop,
              deleteRange,
              touch,
              enqueue,
              acknowledge,
              fence);
      return switch (given) {
        case KeyJson it when get != null -> new Operation.Get(keyOf(field + ".get", it.key()));
        case KeyJson it -> new Operation.Delete(keyOf(field + ".delete", it.key()));
        case PutJson it -> it.toOperation(field + ".put", clock);
        case ScanJson it -> it.toOperation(field + ".scan", limits);
        case AddJson it -> it.toOperation(field + ".add");
        case IncrementJson it -> it.toOperation(field + ".increment");
        case RangeJson it -> new Operation.Count(it.toRange(field + ".count"));
        case PopJson it -> it.toOperation(field + ".pop", limits);
        case DeleteRangeJson it -> it.toOperation(field + ".deleteRange");
        case TouchJson it -> it.toOperation(field + ".touch", clock);
        case StepJson.Enqueue it -> it.toOperation(field + ".enqueue");
        case StepJson.Acknowledge it -> it.toOperation(field + ".acknowledge");
        default -> new Operation.Coordinate(((StepJson.Fence) given).toStep(field + ".fence"));
      };
    }
  }

  @Schema(name = "KeyOperand", description = "The key of a get or a delete.")
  public record KeyJson(@Doc.Required @Nullable Bytes key) {}

  @Schema(name = "Put", description = "A write of one key.")
  public record PutJson(
      @Doc.Required @Nullable PutKeyJson key,
      @Doc.Required @Nullable Bytes value,
      @Doc("The content type of the value.") @Schema(maxLength = 255) @Nullable String contentType,
      @Doc("How long the store keeps the key. By default, the key does not expire.")
          @Doc.Example("PT30M")
          @Nullable String ttl,
      @Doc("The time when the key expires, in place of `ttl`.") @Schema(format = "date-time")
          @Nullable String expiresAt) {
    public Operation toOperation(String field, InstantSource clock) {
      Value stored =
          valueOf(field, value, contentType)
              .expiringAt(ExpiryParser.of(field, ttl, expiresAt, clock));
      PutKeyJson given = required(field + ".key", key);
      Key known = given.bytes().toKey(field + ".key");
      return given.isPrefix()
          ? new Operation.Append(known, stored)
          : new Operation.Put(known, stored);
    }
  }

  @Schema(
      name = "Touch",
      description =
          "A new expiry for a key; its value stays. Without `ttl` and `expiresAt` the key no longer"
              + " expires.")
  record TouchJson(
      @Doc.Example("sessions/42") @Doc.Required @Nullable Bytes key,
      @Doc("How long the store keeps the key from now on.") @Doc.Example("PT30M")
          @Nullable String ttl,
      @Doc("The time when the key expires, in place of `ttl`.") @Schema(format = "date-time")
          @Nullable String expiresAt) {
    Operation.Touch toOperation(String field, InstantSource clock) {
      return new Operation.Touch(keyOf(field, key), ExpiryParser.of(field, ttl, expiresAt, clock));
    }
  }

  @Schema(
      name = "Scan",
      description =
          "A scan of a range: a `prefix`, or `start` and `end`. Without any of them, all keys.")
  record ScanJson(
      @Doc("Only keys that begin with this prefix; empty for all keys.") @Doc.Example("users/")
          @Nullable Bytes prefix,
      @Nullable Bytes start,
      @Nullable Bytes end,
      @Doc("The maximum number of entries.") @Doc.Example("100") @Schema(minimum = "1")
          @Nullable Integer limit,
      @Doc("Reads from the last key to the first.") @Doc.Example("false") @Nullable Boolean reverse,
      @Doc("Omits values and content types.") @Doc.Example("false") @Nullable Boolean keysOnly) {
    Operation toOperation(String field, WebLimits limits) {
      int entries = checkLimit(field, limit == null ? limits.pageEntriesDefault() : limit, limits);
      return new Operation.Scan(
          new RangeJson(prefix, start, end).toRange(field),
          entries,
          Boolean.TRUE.equals(reverse),
          Boolean.TRUE.equals(keysOnly));
    }
  }

  private static int checkLimit(String field, int entries, WebLimits limits) {
    int most = limits.pageEntries();
    if (entries < 1 || entries > most) {
      throw StoreErrors.malformed(field + ".limit", "This must be 1 to " + most + ".");
    }
    return entries;
  }

  @Schema(
      name = "Pop",
      description = "A pop: it reads the first entries of a range and deletes them.")
  record PopJson(
      @Doc.Example("jobs/") @JsonDeserialize(using = DeleteRangeJson.BoundReader.class)
          @Nullable Bytes prefix,
      @Doc.Example("jobs/10") @JsonDeserialize(using = DeleteRangeJson.BoundReader.class)
          @Nullable Bytes start,
      @Doc.Example("jobs/20") @JsonDeserialize(using = DeleteRangeJson.BoundReader.class)
          @Nullable Bytes end,
      @Doc("`true` pops from all keys. Use it in place of the other bounds.") @Doc.Example("false")
          @Nullable Boolean all,
      @Doc("The maximum number of entries.")
          @Doc.Example("1")
          @Schema(minimum = "1", defaultValue = "1")
          @Nullable Integer limit) {
    Operation.Pop toOperation(String field, WebLimits limits) {
      int entries = checkLimit(field, limit == null ? 1 : limit, limits);
      KeyRange range = new DeleteRangeJson(prefix, start, end, all, null).toRange(field);
      return new Operation.Pop(range, entries);
    }
  }

  @Schema(name = "Increment", description = "An addition that does not read the integer in a key.")
  record IncrementJson(
      @Doc.Example("counters/visits") @Doc.Required @Nullable Bytes key,
      @Doc("The number to add, which may be negative. Set either this or `deltaText`.")
          @Doc.Example("1")
          @Nullable Long delta,
      @Doc("The number to add as text, for clients whose numbers are not exact beyond 2^53 - 1.")
          @Doc.Example("1")
          @Schema(pattern = AddJson.NUMBER)
          @Nullable String deltaText) {
    Operation toOperation(String field) {
      return new Operation.Increment(keyOf(field, key), AddJson.deltaOf(field, delta, deltaText));
    }
  }

  @Schema(name = "Add", description = "An addition to the integer in a key.")
  record AddJson(
      @Doc.Example("counters/visits") @Doc.Required @Nullable Bytes key,
      @Doc("The number to add, which may be negative. Set either this or `deltaText`.")
          @Doc.Example("1")
          @Nullable Long delta,
      @Doc("The number to add as text, for clients whose numbers are not exact beyond 2^53 - 1.")
          @Doc.Example("1")
          @Schema(pattern = AddJson.NUMBER)
          @Nullable String deltaText,
      @Doc("The lowest sum that is allowed. Below it, the request fails.") @Doc.Example("0")
          @Nullable Long min,
      @Doc("The highest sum that is allowed. Above it, the request fails.") @Doc.Example("100")
          @Nullable Long max) {
    private static final String NUMBER = "^-?[0-9]{1,19}$";

    Operation toOperation(String field) {
      Key number = keyOf(field, key);
      long added = deltaOf(field, delta, deltaText);
      long lowest = min == null ? Long.MIN_VALUE : min;
      long highest = max == null ? Long.MAX_VALUE : max;
      if (lowest > highest) {
        throw StoreErrors.malformed(field + ".min", "This must not be above max.");
      }
      return new Operation.Add(number, added, lowest, highest);
    }

    static long deltaOf(String field, @Nullable Long delta, @Nullable String deltaText) {
      if (delta != null && deltaText != null) {
        throw StoreErrors.malformed(field + ".deltaText", "Give delta or deltaText, not both.");
      }
      return deltaText == null
          ? required(field + ".delta", delta)
          : parse(deltaText, field + ".deltaText");
    }

    private static long parse(String text, String field) {
      try {
        if (text.matches(NUMBER)) {
          return Long.parseLong(text);
        }
      } catch (NumberFormatException _) {
        // Too large.
      }
      throw StoreErrors.malformed(
          field, "This must be the decimal text of an integer of at most 64 bits.");
    }
  }

  /**
   * Converts a list of objects, which may be missing. Errors call the list {@code name}. A list in
   * a file is converted on each iteration, so the check of the caller's rights finds its errors.
   */
  static <J, T> List<T> convert(
      String name, @Nullable List<@Nullable J> list, BiFunction<J, String, T> converter) {
    if (list == null) {
      return List.of();
    }
    List<T> converted =
        SequentialList.<@Nullable J, T>map(
            list,
            (one, index) -> {
              String field = name + "[" + index + "]";
              if (one == null) {
                throw StoreErrors.malformed(field, "This must be an object.");
              }
              return converter.apply(one, field);
            });
    return OperationList.isSpilled(list) ? converted : new ArrayList<>(converted);
  }

  public static Key keyOf(String field, @Nullable Bytes key) {
    return required(field + ".key", key).toKey(field + ".key");
  }

  /** Returns a field, or throws {@code MALFORMED_REQUEST} if it is missing. */
  public static <T> T required(String field, @Nullable T given) {
    if (given == null) {
      throw StoreErrors.malformed(field, "This field is missing.");
    }
    return given;
  }

  public static void requireOne(String field, String names, @Nullable Object... given) {
    var _ = only(field, names, given);
  }

  /** Returns the one field that is given. Throws {@code MALFORMED_REQUEST}. */
  private static Object only(String field, String names, @Nullable Object... given) {
    Object found = null;
    int count = 0;
    for (Object one : given) {
      if (one != null) {
        found = one;
        count++;
      }
    }
    if (found == null || count > 1) {
      throw StoreErrors.malformed(field, "Give exactly one of " + names + ".");
    }
    return found;
  }

  static Value valueOf(String field, @Nullable Bytes value, @Nullable String contentType) {
    if (contentType != null && !Value.isContentType(contentType)) {
      throw StoreErrors.malformed(
          field + ".contentType",
          "This must be at most " + Value.MAX_CONTENT_TYPE_LENGTH + " printable ASCII characters.");
    }
    Bytes bytes = required(field + ".value", value);
    return bytes.toValue(contentType);
  }
}
