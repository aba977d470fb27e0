# shellcheck shell=bash
# Stands in for kubectl in KubernetesTest. It records each call in $CALLS, and fails the call that equals $FAIL.
kubectl() (
  if [[ $* == *'-f -' && -z $(cat) ]]; then exit 1; fi
  echo "$*" >> "$CALLS"
  [[ $* != "$FAIL" ]] || exit 1
  case $* in
    *'balsa status'*) echo "$STATUS" ;;
    *'balsa members') echo "$MEMBERS" ;;
    *'-czf - .') if [[ $VOLUME ]]; then gzip <<< "$VOLUME"; fi ;;
    *'{.spec.replicas}') echo "$REPLICAS" ;;
    *'{.status.readyReplicas}') echo "$READY" ;;
    *'{.spec.ordinals.start}') echo 1 ;;
    *'{.status.updateRevision}') echo new ;;
    *'controller-revision-hash}') if [[ $2 == "pod/$UPDATED" ]]; then echo new; else echo old; fi ;;
    'get pvc -o name') printf 'persistentvolumeclaim/%s\n' data-jobs-{0,1,2} data-jobs-archive uploads ;;
    logs*) printf 'start each node with -Dbalsa.skip=%s (see\n' default:34 default:5,default:34 ;;
    'get secret'*) echo "$SECRET" ;;
    get* | *--dry-run*) echo something ;;
  esac
)
