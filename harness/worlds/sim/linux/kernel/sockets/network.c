// The sockets that the simulator's network knows, and its events.
#include "sockets.h"

static Socket *by_id[1024];

static Socket **bucket_of(int id) {
  return &by_id[(unsigned)id % COUNT_OF(by_id)];
}

static void register_as(Socket *socket, int id) {
  socket->id = id;
  socket->next_with_hash = *bucket_of(id);
  *bucket_of(id) = socket;
}

// The simulator gives negative numbers to the connections that it accepts.
void attach_to_network(Socket *socket) {
  static int last_id;
  register_as(socket, ++last_id);
}

void detach_from_network(Socket *socket, bool resets) {
  if (socket->id == 0) return;
  NOTIFY(NOTICE_CLOSE, socket->id, resets);
  UNLINK(*bucket_of(socket->id), socket, next_with_hash);
  socket->id = 0;
}

static void accept_from_network(Socket *listener, int id, Address remote) {
  Address local = {.ip = settings.ip, .port = listener->local.port};
  Socket *socket = queue_connection(listener, &local, &remote);
  register_as(socket, id);
  apply_keep_alive(socket);
}

static void receive_datagram(Socket *socket, const Record *event) {
  struct iovec part = {(void *)event->bytes, event->size};
  Transfer transfer = {.parts = &part, .left = event->size};
  Address source = {.ip = event->values[1], .port = event->values[2]};
  Address local = {.ip = is_loopback(&source) ? INADDR_LOOPBACK : settings.ip, .port = socket->local.port};
  // The simulator names any socket on the port, except in the answers of netlink and of the name server.
  if (is_internet(socket) && !is_loopback(&source)) socket = find_receiver(socket, &source, &local);
  Envelope envelope = {.route = {.local_ip = local.ip, .hops = DEFAULT_HOPS}};
  if (socket != NULL) deliver_datagram(socket, &source, &transfer, &envelope);
}

void handle_network_event(const Record *event) {
  if (event->type == COMMAND_SOCKETS) {
    list_sockets(add_notice(NOTICE_RESULT, VALUES(0), size_of_listing())->bytes);
    return;
  }
  const long *values = event->values;
  Socket *socket = *bucket_of(values[0]);
  while (socket != NULL && socket->id != values[0]) socket = socket->next_with_hash;
  // The program has closed it in the meantime.
  if (socket == NULL) return;

  switch (event->type) {
  case COMMAND_ACCEPTED:
    accept_from_network(socket, values[1], (Address){.ip = values[2], .port = values[3]});
    break;
  case COMMAND_CONNECTED:
    socket->state = CONNECTED;
    apply_keep_alive(socket);
    announce(&socket->file, WRITABLE);
    break;
  case COMMAND_DATA:
    memcpy(buffer_extend(&socket->received, event->size), event->bytes, event->size);
    socket->received_at = now;
    update_receive_window(socket);
    announce(&socket->file, READABLE);
    break;
  case COMMAND_DATAGRAM:
    receive_datagram(socket, event);
    break;
  case COMMAND_SET_FULL:
    socket->is_send_buffer_full = values[1];
    if (!socket->is_send_buffer_full) announce(&socket->file, WRITABLE);
    break;
  case COMMAND_ENDED:
    receive_end(socket);
    break;
  case COMMAND_FAILED:
    if (socket->type == SOCK_DGRAM) {
      refuse_datagram(socket);
    } else {
      fail_connection(socket, values[1]);
    }
    break;
  }
}
