package io.varve.evm.rpc;

import tools.jackson.databind.JsonNode;

/** The positional parameters of a call, and the id of its caller. */
record Params(JsonNode values, String caller) {
  /** Returns a parameter, which may be absent. */
  Param at(int index) {
    return new Param("params[" + index + "]", values.path(index));
  }
}
