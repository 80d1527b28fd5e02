package io.varve.web.json;

import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.ObjectWriter;

/** Sends a record as the response to a call. Thread-safe. */
@Component
public record JsonResponder(WorkPools pools, ObjectWriter writer) {
  /**
   * Sends {@code body}, which has {@code items} items. A pool writes the JSON of a large response.
   * Its keys and values must have been added to the budget of the call.
   */
  public void send(ApiCall call, Object body, int items) throws IOException {
    ByteBudget.Share share = call.budget();
    BudgetedJsonWriter.Content content = out -> writer.writeValue(out, body);
    BudgetedJsonWriter json =
        WorkPools.isLarge(share, items)
            ? pools.next(() -> BudgetedJsonWriter.of(share, content))
            : BudgetedJsonWriter.of(share, content);
    json.sendAsBody(call, MediaType.APPLICATION_JSON_VALUE);
  }
}
