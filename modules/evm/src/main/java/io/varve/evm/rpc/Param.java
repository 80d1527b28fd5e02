package io.varve.evm.rpc;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * A parameter of a call, or a part of a parameter. Each conversion throws "invalid params" with the
 * name of the parameter and its expected form, never with its value.
 */
public record Param(String name, JsonNode json) {
  private static final int PREFIX = "0x".length();
  private static final int ADDRESS_BYTES = 20;

  /** Whether the parameter is left out or null. */
  public boolean isAbsent() {
    return json.isMissingNode() || json.isNull();
  }

  public boolean isHash() {
    return json.isString() && json.stringValue().length() == PREFIX + 2 * Word.BYTES;
  }

  public <T> T orElse(Function<Param, T> conversion, T fallback) {
    return isAbsent() ? fallback : conversion.apply(this);
  }

  public <T> @Nullable T orNull(Function<Param, T> conversion) {
    return isAbsent() ? null : conversion.apply(this);
  }

  /** Returns this parameter, which must be an object. */
  public Param object() {
    if (!json.isObject()) {
      throw mustBe("an object");
    }
    return this;
  }

  /** Returns this object, which may also be given as its JSON in a string. */
  public Param objectOrItsText() {
    try {
      return (json.isString() ? new Param(name, JsonRpc.JSON.readTree(json.stringValue())) : this)
          .object();
    } catch (JacksonException _) {
      throw mustBe("an object, or its JSON in a string");
    }
  }

  /** Throws unless this parameter is absent, because ignoring it would give a wrong result. */
  public void refuse() {
    if (!isAbsent()) {
      throw mustBe("left out: it is not supported");
    }
  }

  /**
   * Throws if this object has a member that is not null and is not in {@code members}. An absent
   * object passes.
   */
  public void requireOnly(String... members) {
    List<String> known = List.of(members);
    if (!isAbsent()
        && object()
            .json
            .propertyStream()
            .anyMatch(member -> !member.getValue().isNull() && !known.contains(member.getKey()))) {
      throw mustBe("an object with no other members than " + String.join(", ", known));
    }
  }

  /** Returns a member of this object. All members of an absent object are absent. */
  public Param get(String member) {
    return new Param(name + "." + member, isAbsent() ? json : object().json.path(member));
  }

  /** Converts the members of this object. An absent object is empty. */
  public <K, V> Map<K, V> map(Function<Param, K> key, Function<Param, V> value) {
    Map<K, V> map = new LinkedHashMap<>();
    if (!isAbsent()) {
      for (Map.Entry<String, JsonNode> member : object().json.properties()) {
        Param memberName = new Param("a key of " + name, StringNode.valueOf(member.getKey()));
        map.put(key.apply(memberName), value.apply(new Param(name + ".*", member.getValue())));
      }
    }
    return map;
  }

  /** Converts the items of this array. An absent array is empty. */
  public <T> List<T> list(Function<Param, T> item) {
    if (!isAbsent() && !json.isArray()) {
      throw mustBe("an array");
    }
    return IntStream.range(0, json.size())
        .mapToObj(i -> item.apply(new Param(name + "[" + i + "]", json.path(i))))
        .toList();
  }

  /** Converts the items of this array, which may have at most {@code maxItems} items. */
  public <T> List<T> list(Function<Param, T> item, int maxItems) {
    if (json.size() > maxItems) {
      throw mustBe("an array of at most " + maxItems + " items");
    }
    return list(item);
  }

  /** Returns a boolean, or false if the parameter is absent. */
  public boolean flag() {
    if (!isAbsent() && !json.isBoolean()) {
      throw mustBe("true or false");
    }
    return json.booleanValue(false);
  }

  /** Returns a boolean that must be present. */
  public boolean bool() {
    if (isAbsent()) {
      throw mustBe("true or false");
    }
    return flag();
  }

  public String text() {
    if (!json.isString()) {
      throw mustBe("a string");
    }
    return json.stringValue();
  }

  public Data data() {
    return Data.wrap(bytes("0x and an even number of hex digits"));
  }

  public Address address() {
    return Address.of(bytes(ADDRESS_BYTES, "an address: 0x and 40 hex digits"));
  }

  public Word hash() {
    return Word.of(bytes(Word.BYTES, "0x and 64 hex digits"));
  }

  /** Returns a slot or its value, which clients write with or without leading zeros. */
  public Word word() {
    return Word.of(amount());
  }

  /** Returns a quantity of up to 256 bits. */
  public BigInteger amount() {
    return quantity(Byte.SIZE * Word.BYTES);
  }

  /** Returns a quantity of up to 63 bits. */
  public long number() {
    return quantity(Long.SIZE - 1).longValue();
  }

  /** Returns a quantity of up to 64 bits, as an unsigned number. */
  public long unsigned() {
    return quantity(Long.SIZE).longValue();
  }

  /** Returns a quantity. Test tools also send JSON numbers and leading zeros, so both are valid. */
  public BigInteger quantity(int maxBits) {
    BigInteger value = json.isIntegralNumber() ? json.bigIntegerValue() : hexNumber();
    if (value == null || value.signum() < 0 || value.bitLength() > maxBits) {
      throw mustBe("a quantity of at most " + maxBits + " bits, such as 0x1f");
    }
    return value;
  }

  private @Nullable BigInteger hexNumber() {
    String digits = hasPrefix() ? json.stringValue().substring(PREFIX) : "";
    boolean isNumber =
        !digits.isEmpty()
            && digits.length() <= 2 * Word.BYTES
            && digits.chars().allMatch(HexFormat::isHexDigit);
    return isNumber ? new BigInteger(digits, 16) : null;
  }

  private byte[] bytes(int length, String form) {
    byte[] bytes = bytes(form);
    if (bytes.length != length) {
      throw mustBe(form);
    }
    return bytes;
  }

  private byte[] bytes(String form) {
    if (!hasPrefix()) {
      throw mustBe(form);
    }
    String text = json.stringValue();
    try {
      return HexFormat.of().parseHex(text, PREFIX, text.length());
    } catch (IllegalArgumentException _) {
      throw mustBe(form);
    }
  }

  private boolean hasPrefix() {
    return json.isString() && json.stringValue().regionMatches(true, 0, "0x", 0, PREFIX);
  }

  public RpcException mustBe(String form) {
    return new RpcException(
        RpcException.INVALID_PARAMS, "Invalid params: " + name + " must be " + form + ".");
  }
}
