// The control messages of sendmsg and recvmsg.
#include "sockets.h"

// What Linux reports for data that came without credentials.
#define NOBODY 65534

static size_t data_size_of(const struct cmsghdr *control) {
  return control->cmsg_len - CMSG_LEN(0);
}

static long read_rights(const struct cmsghdr *control, Envelope *envelope) {
  const int *descriptors = (int *)CMSG_DATA(control);
  for (size_t i = 0; i < data_size_of(control) / sizeof(int); i++) {
    if (envelope->rights == NULL) envelope->rights = allocate(sizeof(Rights));
    Rights *rights = envelope->rights;
    File *file = find_file(descriptors[i]);
    if (rights->count == COUNT_OF(rights->files)) return -EINVAL;
    if (file == NULL) return -EBADF;
    file->references++;
    rights->files[rights->count++] = file;
  }
  return 0;
}

// A container's root may name any user, but no other process.
static long read_credentials(const struct cmsghdr *control, Envelope *envelope) {
  if (data_size_of(control) != sizeof(struct ucred)) return -EINVAL;
  struct ucred given = *(struct ucred *)CMSG_DATA(control), own = current_credentials();
  if (given.uid == (uid_t)-1 || given.gid == (gid_t)-1) return -EINVAL;
  if (given.pid != own.pid || (own.uid != 0 && (given.uid != own.uid || given.gid != own.gid))) return -EPERM;
  envelope->credentials = given;
  return 0;
}

static long read_byte(const struct cmsghdr *control, int lowest, uint8_t *byte) {
  bool is_char = data_size_of(control) == 1 && control->cmsg_type == IP_TOS;
  if (!is_char && data_size_of(control) != sizeof(int)) return -EINVAL;
  int value = is_char ? *CMSG_DATA(control) : *(int *)CMSG_DATA(control);
  if (value < lowest || value > UINT8_MAX) return -EINVAL;
  if (value >= 0) *byte = value;
  return 0;
}

// Each destination has only one interface, so the one that the message names is not used.
static long read_source(const struct cmsghdr *control, Route *route) {
  Address source = {};
  if (control->cmsg_level == IPPROTO_IP) {
    if (data_size_of(control) != sizeof(struct in_pktinfo)) return -EINVAL;
    source.ip = __builtin_bswap32(((struct in_pktinfo *)CMSG_DATA(control))->ipi_spec_dst.s_addr);
  } else if (data_size_of(control) < sizeof(struct in6_pktinfo)) {
    return -EINVAL;
  } else if (read_ipv6_address(&((struct in6_pktinfo *)CMSG_DATA(control))->ipi6_addr, &source) < 0) {
    return -EINVAL;
  }
  route->local_ip = source.ip;
  return is_own_ip(source.ip) ? 0 : -ENETUNREACH;
}

static bool is_kind(const struct cmsghdr *control, int level, int type) {
  return control->cmsg_level == level && control->cmsg_type == type;
}

static long read_for_udp(const struct cmsghdr *control, Envelope *envelope) {
  Route *route = &envelope->route;
  if (is_kind(control, IPPROTO_IP, IP_PKTINFO)) return read_source(control, route);
  if (is_kind(control, IPPROTO_IP, IP_TTL)) return read_byte(control, 1, &route->hops);
  if (is_kind(control, IPPROTO_IP, IP_TOS)) return read_byte(control, 0, &route->traffic_class);
  if (is_kind(control, IPPROTO_IPV6, IPV6_PKTINFO)) return read_source(control, route);
  if (is_kind(control, IPPROTO_IPV6, IPV6_HOPLIMIT)) return read_byte(control, -1, &route->hops);
  if (is_kind(control, IPPROTO_IPV6, IPV6_TCLASS)) return read_byte(control, -1, &route->traffic_class);
  if (!is_kind(control, IPPROTO_UDP, UDP_SEGMENT_SIZE)) return missing("control message", control->cmsg_type, EINVAL);
  if (data_size_of(control) != sizeof(uint16_t)) return -EINVAL;
  envelope->segment_size = *(uint16_t *)CMSG_DATA(control);
  return 0;
}

// As in Linux, a socket skips the messages that are for other protocols.
static long read_one(const Socket *socket, const struct cmsghdr *control, Envelope *envelope) {
  int level = control->cmsg_level, type = control->cmsg_type;
  if (level == SOL_SOCKET && socket->family == AF_UNIX) {
    if (type == SCM_RIGHTS) return read_rights(control, envelope);
    return type == SCM_CREDENTIALS ? read_credentials(control, envelope) : -EINVAL;
  }
  if (level == SOL_SOCKET) {
    return type == SCM_RIGHTS || type == SCM_CREDENTIALS ? 0 : missing("control message", type, EINVAL);
  }
  bool is_own = level == IPPROTO_IP || level == IPPROTO_UDP || (level == IPPROTO_IPV6 && socket->family == AF_INET6);
  return is_own && is_internet(socket) && socket->type == SOCK_DGRAM ? read_for_udp(control, envelope) : 0;
}

long read_control_messages(const Socket *socket, const struct msghdr *message, Envelope *envelope) {
  size_t size = message->msg_controllen;
  if (size > INT_MAX) return -ENOBUFS;
  for (size_t offset = 0; offset + sizeof(struct cmsghdr) <= size;) {
    const struct cmsghdr *control = (void *)((uint8_t *)message->msg_control + offset);
    if (control->cmsg_len < sizeof *control || control->cmsg_len > size - offset) return -EINVAL;
    long error = read_one(socket, control, envelope);
    if (error < 0) return error;
    offset += CMSG_ALIGN(control->cmsg_len);
  }
  return 0;
}

// The part of the program's buffer that is still free.
typedef struct {
  const Socket *socket;
  uint8_t *next;
  size_t left;
  bool is_truncated;
} Writer;

static void put(Writer *writer, int level, int type, const void *data, size_t size) {
  writer->is_truncated |= writer->left < CMSG_LEN(size);
  if (writer->left < CMSG_LEN(0)) return;
  struct cmsghdr header = {.cmsg_len = MIN(writer->left, CMSG_LEN(size)), .cmsg_level = level, .cmsg_type = type};
  memcpy(writer->next, &header, sizeof header);
  memcpy(writer->next + sizeof header, data, data_size_of(&header));
  size_t used = MIN(writer->left, CMSG_SPACE(size));
  writer->next += used;
  writer->left -= used;
}

static void put_if(Writer *writer, int level, int option, int type, const void *data, size_t size) {
  if (option_of(writer->socket, level, option)) put(writer, level, type, data, size);
}

static void put_rights(Writer *writer, const Rights *rights, int flags) {
  size_t room = writer->left < CMSG_LEN(0) ? 0 : (writer->left - CMSG_LEN(0)) / sizeof(int), count = 0;
  int descriptors[COUNT_OF(rights->files)];
  for (; count < MIN(room, rights->count); count++) {
    rights->files[count]->references++;
    descriptors[count] = install(rights->files[count], flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
    if (descriptors[count] < 0) break;
  }
  writer->is_truncated |= count < rights->count;
  if (count > 0) put(writer, SOL_SOCKET, SCM_RIGHTS, descriptors, count * sizeof(int));
}

static void put_time(Writer *writer, long arrived_at) {
  long time = read_clock(CLOCK_REALTIME) - (now - arrived_at);
  struct timespec exact = to_timespec(time);
  struct timeval rough = to_timeval(time);
  put_if(writer, SOL_SOCKET, SO_TIMESTAMP, SCM_TIMESTAMP, &rough, sizeof rough);
  put_if(writer, SOL_SOCKET, SO_TIMESTAMPNS, SCM_TIMESTAMPNS, &exact, sizeof exact);
}

static void put_route(Writer *writer, const Route *route, bool is_ipv6) {
  Address local = {.ip = route->local_ip, .is_ipv6 = is_ipv6};
  // As `network/interfaces.ts` numbers them.
  int interface = is_loopback(&local) ? 1 : 2, hops = route->hops, traffic_class = route->traffic_class;
  struct in6_pktinfo ipv6 = {to_ipv6(&local), interface};
  put_if(writer, IPPROTO_IPV6, IPV6_RECVPKTINFO, IPV6_PKTINFO, &ipv6, sizeof ipv6);
  if (is_ipv6) {
    put_if(writer, IPPROTO_IPV6, IPV6_RECVHOPLIMIT, IPV6_HOPLIMIT, &hops, sizeof hops);
    put_if(writer, IPPROTO_IPV6, IPV6_RECVTCLASS, IPV6_TCLASS, &traffic_class, sizeof traffic_class);
    return;
  }
  struct in_pktinfo ipv4 = {interface, {__builtin_bswap32(local.ip)}, {__builtin_bswap32(local.ip)}};
  put_if(writer, IPPROTO_IP, IP_PKTINFO, IP_PKTINFO, &ipv4, sizeof ipv4);
  put_if(writer, IPPROTO_IP, IP_RECVTTL, IP_TTL, &hops, sizeof hops);
  put_if(writer, IPPROTO_IP, IP_RECVTOS, IP_TOS, &route->traffic_class, 1);
}

void write_control_messages(const Socket *socket, struct msghdr *message, const Envelope *envelope, int flags) {
  size_t size = message->msg_control == NULL ? 0 : message->msg_controllen;
  Writer writer = {.socket = socket, .next = message->msg_control, .left = size};
  bool is_datagram = socket->type != SOCK_STREAM && envelope->has_address;
  if (is_datagram) put_time(&writer, envelope->route.arrived_at);
  if (is_datagram && is_internet(socket)) put_route(&writer, &envelope->route, envelope->address.is_ipv6);
  if (socket->family == AF_UNIX) {
    struct ucred sender = envelope->credentials.pid != 0 ? envelope->credentials : (struct ucred){0, NOBODY, NOBODY};
    put_if(&writer, SOL_SOCKET, SO_PASSCRED, SCM_CREDENTIALS, &sender, sizeof sender);
  }
  if (envelope->rights != NULL) put_rights(&writer, envelope->rights, flags);
  message->msg_controllen = size - writer.left;
  if (writer.is_truncated) message->msg_flags |= MSG_CTRUNC;
}
