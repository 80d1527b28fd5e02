package io.varve.client.internal.json;

import io.varve.client.ConditionalTransaction;
import io.varve.client.TransactionOptions;
import io.varve.client.VarveCondition;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.internal.UnhandledCaseError;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates the JSON bodies of requests. */
public final class RequestJson {
  private RequestJson() {}

  public static byte[] of(ConditionalTransaction transaction) {
    return JsonBody.of("compare", array(transaction.conditions(), RequestJson::condition))
        .and("success", array(transaction.success(), RequestJson::operation))
        .and("failure", array(transaction.failure(), RequestJson::operation))
        .and("label", transaction.label())
        .bytes();
  }

  public static byte[] of(List<? extends VarveOperation> operations) {
    return JsonBody.of("operations", array(operations, RequestJson::operation)).bytes();
  }

  /** Creates the body of the request that begins a transaction and runs its first operations. */
  public static byte[] of(TransactionOptions options, List<VarveOperation> first) {
    return JsonBody.of("isolation", options.isolation())
        .flag("readOnly", options.readOnly())
        .flag("numbered", !options.readOnly()) // the commit will have a call id
        .and("timeout", options.timeout())
        .and("label", options.label())
        .and("operations", first.isEmpty() ? null : array(first, RequestJson::operation))
        .and("revision", options.revision())
        .bytes();
  }

  /** Converts each item as it is written, because a tree takes 600 bytes for each operation. */
  private static <T> JsonNode array(List<T> items, Function<? super T, ObjectNode> json) {
    return JsonNodeFactory.instance.pojoNode(
        new JacksonSerializable.Base() {
          @Override
          public void serialize(JsonGenerator out, SerializationContext context) {
            out.writeStartArray();
            items.forEach(item -> json.apply(item).serialize(out, context));
            out.writeEndArray();
          }

          @Override
          public void serializeWithType(
              JsonGenerator out, SerializationContext context, TypeSerializer types) {
            serialize(out, context);
          }
        });
  }

  private static ObjectNode condition(VarveCondition condition) {
    if (condition instanceof VarveCondition.Exists exists) {
      return keyed(exists.key()).and("exists", exists.exists());
    } else if (condition instanceof VarveCondition.OfRevision of) {
      return keyed(of.key()).and("revision", compared(of.comparison(), of.revision()));
    } else if (condition instanceof VarveCondition.OfValue of) {
      return keyed(of.key())
          .and("value", compared(of.comparison(), JsonBody.text(of.value().bytes())));
    } else if (condition instanceof VarveCondition.OfNumber of) {
      return keyed(of.key()).and("number", compared(of.comparison(), of.number()));
    } else if (condition instanceof VarveCondition.OfCount of) {
      return JsonBody.of("range", keys(of.range()))
          .and("count", compared(of.comparison(), of.keys()));
    } else if (condition instanceof VarveCondition.Unchanged since) {
      return JsonBody.of("range", keys(since.range())).and("unchangedSince", since.revision());
    } else if (condition instanceof VarveCondition.Fenced fenced) {
      return operation(new VarveOperation.Fence(fenced.lock(), fenced.token()));
    }
    throw new UnhandledCaseError(condition);
  }

  private static ObjectNode operation(VarveOperation operation) {
    if (operation instanceof VarveOperation.Get get) {
      return JsonBody.of("get", keyed(get.key()));
    } else if (operation instanceof VarveOperation.Delete delete) {
      return JsonBody.of("delete", keyed(delete.key()));
    } else if (operation instanceof VarveOperation.Put put) {
      return JsonBody.of("put", withValue(keyed(put.key()), put.value()));
    } else if (operation instanceof VarveOperation.Append append) {
      JsonBody key = JsonBody.of("prefix", append.prefix()).and("revision", true);
      return JsonBody.of("put", withValue(JsonBody.of("key", key), append.value()));
    } else if (operation instanceof VarveOperation.Touch touch) {
      return JsonBody.of("touch", keyed(touch.key()).and("ttl", touch.ttl()));
    } else if (operation instanceof VarveOperation.Add add) {
      JsonBody json = keyed(add.key()).and("delta", add.delta());
      return JsonBody.of("add", json.and("min", add.min()).and("max", add.max()));
    } else if (operation instanceof VarveOperation.Increment increment) {
      return JsonBody.of("increment", keyed(increment.key()).and("delta", increment.delta()));
    } else if (operation instanceof VarveOperation.ReadRange read) {
      return JsonBody.of("scan", range(read.scan()));
    } else if (operation instanceof VarveOperation.Count count) {
      return JsonBody.of("count", keys(count.range()));
    } else if (operation instanceof VarveOperation.DeleteRange delete) {
      VarveScan range = delete.range();
      return JsonBody.of("deleteRange", range == null ? JsonBody.of("all", true) : keys(range));
    } else if (operation instanceof VarveOperation.Pop pop) {
      return JsonBody.of("pop", range(pop.range()));
    } else if (operation instanceof VarveOperation.Enqueue job) {
      JsonBody json =
          withValue(JsonBody.of("queue", job.queue()), job.value())
              .and("delay", job.delay().isZero() ? null : job.delay());
      return JsonBody.of("enqueue", json.and("deadLetter", job.deadLetter()));
    } else if (operation instanceof VarveOperation.Acknowledge done) {
      return JsonBody.of(
          "acknowledge", JsonBody.of("queue", done.queue()).and("receipt", done.receipt()));
    } else if (operation instanceof VarveOperation.Fence fence) {
      return JsonBody.of("fence", JsonBody.of("lock", fence.lock()).and("token", fence.token()));
    }
    throw new UnhandledCaseError(operation);
  }

  private static JsonBody compared(VarveCondition.Comparison comparison, Object operand) {
    return JsonBody.of(comparison.name().toLowerCase(Locale.ROOT), operand);
  }

  private static JsonBody keyed(VarveKey key) {
    return JsonBody.of("key", key);
  }

  public static JsonBody keys(VarveScan scan) {
    return JsonBody.of("prefix", scan.prefix()).and("start", scan.start()).and("end", scan.end());
  }

  public static JsonBody range(VarveScan scan) {
    return keys(scan).and("limit", scan.pageSize()).flag("reverse", scan.reverse());
  }

  private static JsonBody withValue(JsonBody json, VarveValue value) {
    return json.and("value", JsonBody.text(value.bytes()))
        .and("contentType", value.declaredContentType().orElse(null))
        .and("ttl", value.ttl().orElse(null))
        .and("expiresAt", value.expiresAt().orElse(null));
  }
}
