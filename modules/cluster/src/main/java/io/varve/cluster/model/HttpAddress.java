package io.varve.cluster.model;

import io.varve.cluster.proto.HttpAddressList;
import java.util.HashMap;
import java.util.Map;

/** The HTTP address with which a member has joined; see {@link Member}. */
public record HttpAddress(String hostAndPort, boolean isStated) {
  /** Encodes the addresses of members. */
  public static HttpAddressList encode(Map<String, HttpAddress> byMember) {
    HttpAddressList.Builder list = HttpAddressList.newBuilder();
    byMember.forEach(
        (id, address) ->
            list.addAddresses(
                HttpAddressList.Address.newBuilder()
                    .setMemberId(id)
                    .setHostAndPort(address.hostAndPort)
                    .setStated(address.isStated)));
    return list.build();
  }

  /** Returns the addresses by member id. */
  public static Map<String, HttpAddress> decode(HttpAddressList list) {
    Map<String, HttpAddress> byMember = new HashMap<>();
    list.getAddressesList()
        .forEach(
            each ->
                byMember.put(
                    each.getMemberId(), new HttpAddress(each.getHostAndPort(), each.getStated())));
    return byMember;
  }
}
