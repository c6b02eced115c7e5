export interface End {
  readonly isSuccess: boolean;
  readonly text: string;
}
